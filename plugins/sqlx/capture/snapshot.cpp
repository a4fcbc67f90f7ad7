#include "snapshot.hpp"

namespace mqb::sqlx {

// An index that was chosen as the replica identity takes precedence, as it does in the stream of changes.
void use_primary_key(relation& table, connection& database) {
    const std::string name = qualified_name(table);
    table.key.clear();
    for (const auto& row :
         database.rows(database.sql("SELECT attname FROM pg_attribute JOIN (SELECT * FROM pg_index WHERE (indisprimary OR indisreplident) "
                                    "AND indrelid = to_regclass(")
                       << value{type::text, name}
                       << ") ORDER BY indisreplident DESC LIMIT 1) i "
                          "ON attrelid = indrelid AND attnum = ANY (indkey[0:indnkeyatts - 1]) ORDER BY attnum")) {
        const auto found = std::ranges::find(table.columns, row[0], &column::name);
        if (found == table.columns.end()) return table.key.clear();
        table.key.push_back(static_cast<std::size_t>(found - table.columns.begin()));
    }
}

// A table follows those that its foreign keys refer to. Column lists and row filters exist since PostgreSQL 15.
snapshot::snapshot(const capture_config& with, postgres& database, table_selection& selection, const std::string& exported, lsn start)
    : database_(database), start_(start) {
    database.execute("BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY");
    if (!exported.empty()) database.execute(sdk::join("SET TRANSACTION SNAPSHOT '", exported, '\''));
    database.execute("SET LOCAL idle_in_transaction_session_timeout = 0");
    const value publication{type::text, with.publication};
    for (const auto& row : database.rows(
             database.sql("SELECT schemaname, tablename, to_jsonb(p) ->> 'rowfilter', relkind = 'p', c.oid FROM pg_publication_tables p "
                          "JOIN pg_class c ON c.oid = format('%I.%I', schemaname, tablename)::regclass WHERE pubname = ")
             << publication
             << " ORDER BY (WITH RECURSIVE referenced(oid, depth) AS (SELECT c.oid, 0 UNION SELECT confrelid, depth + 1 FROM pg_constraint "
                "JOIN referenced r ON conrelid = r.oid WHERE contype = 'f' AND confrelid <> conrelid AND depth < 20) SELECT max(depth) "
                "FROM referenced), c.oid"))
        add_table(row, publication, selection);
    if (is_read()) database.execute("COMMIT");
}

void snapshot::add_table(const std::vector<std::string>& listed, value publication, table_selection& selection) {
    relation table{listed[0], listed[1]};
    table.oid = broker::number_in<std::uint32_t>(listed[4]).value_or(0);
    selection.classify(table);
    if (!table.is_selected) return;
    std::vector<std::string> selected;
    for (const auto& row : database_.rows(
             database_.sql("SELECT attname FROM pg_publication_tables p JOIN pg_attribute ON attrelid = "
                           "format('%I.%I', schemaname, tablename)::regclass WHERE attnum > 0 AND NOT attisdropped AND attgenerated = '' "
                           "AND coalesce(to_jsonb(p) -> 'attnames' ? attname::text, true) AND pubname = ")
             << publication << " AND schemaname = " << value{type::text, table.schema}
             << " AND tablename = " << value{type::text, table.name} << " ORDER BY attnum")) {
        table.columns.push_back({row[0]});
        selected.push_back(quote(dialect::postgres, row[0]));
    }
    use_primary_key(table, database_);
    std::string query = sdk::join("SELECT ", joined(selected), listed[3] == "true" ? " FROM " : " FROM ONLY ", qualified_name(table),
                                  listed[2].empty() ? "" : " WHERE ", listed[2]);
    // A TRUNCATE or a rewrite before the table's turn would otherwise make it look empty to this snapshot.
    database_.execute(sdk::join("SELECT FROM (", query, ") rows LIMIT 0"));
    tables_.push_back({std::move(table), std::move(query)});
}

void snapshot::read_page(change_encoder& encoder) {
    const published_table& table = tables_.front();
    if (!page_) {
        database_.execute("DECLARE mqb_snapshot NO SCROLL CURSOR FOR " + table.query);
        page_.emplace();
        rows_ = 0;
    }
    const std::size_t limit = page_->rows();
    std::size_t fetched = 0, bytes = 0;
    database_.simple_query(sdk::join("FETCH ", limit, " FROM mqb_snapshot"), [&](columns, values row) {
        encoder.add_snapshot_row(table.described, row, start_, rows_++);
        ++fetched;
        for (const value cell : row) bytes += cell.data.size() + 32;
    });
    page_->adapt(fetched, bytes);
    if (fetched == limit) return;
    page_.reset();
    tables_.pop_front();
    database_.execute(is_read() ? "COMMIT" : "CLOSE mqb_snapshot");
}

}  // namespace mqb::sqlx
