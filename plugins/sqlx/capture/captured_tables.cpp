#include "captured_tables.hpp"

#include "postgres_view.hpp"
#include "session.hpp"

namespace mqb::sqlx {

captured_tables::captured_tables(sdk::host_ref host, const capture_config& settings, std::string url, connection& database,
                                 table_selection& selection, capture_records& records)
    : host_(host), settings_(settings), url_(std::move(url)), database_(database), selection_(selection), progress_(records.snapshot),
      publication_(host, settings, database, selection, records.tables), schema_(host, settings, database, records.schema) {}

std::unique_ptr<connection> captured_tables::connect_for_snapshot(support::interrupter& cancellation) {
    return open_capture_session(settings_, url_, postgres::role::reader, cancellation);
}

std::unique_ptr<snapshots::read_view> captured_tables::make_view(std::unique_ptr<connection> session, const std::string& exported) {
    return snapshots::make_postgres_view(std::move(session), exported);
}

// A table is listed after its shape is recorded, so that either the listing or the next check shows an ALTER TABLE.
std::vector<snapshots::listed_table> captured_tables::list_tables() {
    std::vector<published_table> tables = selection_.tables();
    while (schema_.add_new(tables)) tables = selection_.tables();
    std::vector<snapshots::listed_table> listed;
    listed.reserve(tables.size());
    for (const published_table& table : tables)
        listed.push_back({.id = table.id,
                          .identity = sdk::join(table.oid, '/', table.membership),
                          .is_streamed_since_creation = table.is_pristine && schema_.is_newer_than_selection(table),
                          .awaits_privilege = !table.is_readable && !settings_.column_types});
    return listed;
}

bool captured_tables::shows_listed_tables(connection& database) {
    const auto is_same = [](const published_table& earlier, const published_table& present) {
        return earlier.oid == present.oid && earlier.id == present.id && earlier.membership == present.membership;
    };
    return std::ranges::equal(published_tables(database, settings_.publication), published_tables(database_, settings_.publication),
                              is_same);
}

std::optional<snapshots::table_query> captured_tables::describe_table(connection& database, const table_id& table) {
    return published_query(database, table, settings_);
}

// Without a stream, only a snapshot that starts again is consistent.
std::string captured_tables::load_progress() { return settings_.consume == capture_mode::snapshot ? "" : progress_.load(); }

// A large catalog is checked less often, so that the checks take a small share of the time.
void captured_tables::check_if_due(snapshots::engine& engine, omission_report& omissions) {
    using namespace std::chrono_literals;
    const auto start = broker::clock::now();
    if (start < next_check_) return;
    publication_.check();
    const std::vector<published_table> tables = selection_.tables();
    schema_.check(tables, engine);
    schema_.add_new(tables);
    schema_.check_removed(tables);
    omissions.update(database_, tables);
    const auto end = broker::clock::now();
    next_check_ = end + std::clamp<broker::clock::duration>(20 * (end - start), 2s, 15s);
}

// The stream can be behind a rename, and then has a name that now belongs to another table.
void captured_tables::check(const relation& table, snapshots::engine& engine) {
    const published_table described{{table.schema, table.name}, table.oid};
    const std::string oid = std::to_string(table.oid);
    statement query = database_.sql("SELECT nspname, relname FROM pg_class c JOIN pg_namespace s ON s.oid = relnamespace WHERE c.oid = ");
    const bool has_same_name = database_.rows(query << value{type::integer, oid}) == text_rows{std::vector{table.schema, table.name}};
    if (has_same_name) return schema_.check({&described, 1}, engine);
    schema_.add_new(selection_.tables());
    schema_.check_successor(described, engine);
    host_.warning("the table ", described.id.text(),
                  " was dropped or renamed after the changes that are read now; a copy of it keeps their rows, and an older copy under its "
                  "present name lacks them");
}

}  // namespace mqb::sqlx
