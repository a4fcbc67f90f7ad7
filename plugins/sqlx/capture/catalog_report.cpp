#include "catalog_report.hpp"

#include "events/table_metadata.hpp"

namespace mqb::sqlx {

namespace {

// These queries read the OID of the table from `subject`.
constexpr std::string_view indexes_sql =
    "SELECT relname, CASE WHEN indisunique THEN 'YES' END, coalesce(attname, '(expression)') FROM pg_index "
    "JOIN pg_class c ON c.oid = indexrelid CROSS JOIN unnest(indkey) WITH ORDINALITY k(number, place) "
    "LEFT JOIN pg_attribute ON attrelid = indrelid AND attnum = number "
    "WHERE indrelid = (TABLE subject) AND NOT indisprimary AND place <= indnkeyatts ORDER BY 1, place";
constexpr std::string_view references_sql =
    "SELECT conname, relname, attname FROM pg_constraint JOIN pg_class c ON c.oid = confrelid "
    "CROSS JOIN unnest(conkey) WITH ORDINALITY k(number, place) JOIN pg_attribute ON attrelid = conrelid AND attnum = number "
    "WHERE conrelid = (TABLE subject) AND conparentid = 0 ORDER BY 1, place";
constexpr std::string_view sequences_sql =
    "SELECT attname, seqrelid::regclass::text, seqincrement, has_table_privilege(seqrelid, 'SELECT') AND "
    "has_schema_privilege(relnamespace, 'USAGE') FROM (SELECT refobjsubid, objid FROM pg_depend WHERE classid = 'pg_class'::regclass "
    "AND refclassid = 'pg_class'::regclass AND refobjid = (TABLE subject) AND deptype = 'i' UNION SELECT adnum, refobjid FROM pg_attrdef d "
    "JOIN pg_depend ON classid = 'pg_attrdef'::regclass AND objid = d.oid WHERE adrelid = (TABLE subject)) used(number, seqrelid) "
    "JOIN pg_sequence USING (seqrelid) JOIN pg_class c ON c.oid = seqrelid "
    "JOIN pg_attribute ON attrelid = (TABLE subject) AND attnum = number";
constexpr std::string_view standalone_sequences_sql =
    "SELECT relname, seqrelid::regclass::text, seqincrement, has_table_privilege(seqrelid, 'SELECT') AND "
    "has_schema_privilege(relnamespace, 'USAGE') FROM pg_sequence JOIN pg_class c ON c.oid = seqrelid "
    "JOIN pg_namespace n ON n.oid = relnamespace "
    "WHERE NOT EXISTS (SELECT FROM pg_depend WHERE classid = c.tableoid AND objid = c.oid AND deptype = 'i') "
    "AND NOT EXISTS (SELECT FROM pg_depend WHERE classid = 'pg_attrdef'::regclass AND refclassid = c.tableoid AND refobjid = c.oid)";

text_rows read_facts(connection& database, const published_table& table, std::string_view select) {
    const std::string oid = std::to_string(table.oid);
    statement query = database.sql("WITH subject AS (SELECT ");
    return database.rows(query << value{type::integer, oid} << "::oid) " << select);
}

// For a row of sequences_sql or standalone_sequences_sql.
std::string read_next_value(connection& database, std::span<const std::string> row) {
    enum : std::uint8_t { name, sequence, increment, is_readable };
    if (row[is_readable] != "true") return {};
    const std::string query = sdk::join("SELECT last_value::numeric + is_called::int * ", row[increment], " FROM ", row[sequence]);
    return database.rows(database.sql(query)).at(0).at(0);
}

text_rows read_next_values(connection& database, const published_table& table) {
    text_rows next_values;
    for (const auto& row : read_facts(database, table, sequences_sql)) next_values.push_back({row[0], read_next_value(database, row)});
    return next_values;
}

}  // namespace

std::vector<mirror::table_report> report_catalog(connection& database, std::span<const published_table> tables,
                                                 const capture_config& settings) {
    std::vector<mirror::table_report> reports;
    std::set<std::string> reported;
    for (const published_table& table : tables) {
        const table_id& id = table.root.name.empty() ? table.id : table.root;
        if (!reported.insert(id.text()).second) continue;
        std::optional<snapshots::table_query> query = published_query(database, table.id, settings);
        if (!query) continue;
        events::table_definition& definition = query->definition;
        events::add_indexes(definition, read_facts(database, table, indexes_sql));
        events::add_references(definition, read_facts(database, table, references_sql));
        events::add_next_values(definition, read_next_values(database, table));
        reports.push_back(
            {.schema = id.schema, .table = id.name, .definition = definition_json(events::server_kind::postgres, definition)});
    }
    return reports;
}

std::vector<mirror::sequence_report> report_sequences(connection& database, std::span<const mirror::table_report> tables) {
    std::set<std::string> schemas;
    for (const mirror::table_report& table : tables) schemas.insert(table.schema);
    std::vector<mirror::sequence_report> sequences;
    for (const std::string& schema : schemas) {
        statement query = database.sql(standalone_sequences_sql);
        query << " AND nspname = " << value{type::text, schema} << " ORDER BY 1";
        for (const auto& row : database.rows(query)) sequences.push_back({schema, row[0], read_next_value(database, row)});
    }
    return sequences;
}

mirror::finding wal_retention(connection& database, const capture_config& settings) {
    const statement query = database.sql(
        "SELECT name || ' = ' || current_setting(name), setting::bigint < enough FROM pg_settings JOIN (VALUES "
        "('max_slot_wal_keep_size', '-1', 1024), ('idle_replication_slot_timeout', '0', 86400)) limits(name, unlimited, enough) "
        "USING (name) WHERE setting <> unlimited");
    std::vector<std::string> limits;
    bool is_short = false;
    for (const auto& row : database.rows(query)) {
        limits.push_back(row[0]);
        is_short |= row[1] == "true";
    }
    if (limits.empty()) return {.text = "the source retains WAL for the slot without a limit, so a stopped route can fill its disk"};
    mirror::finding retention{.text = "the source retains WAL for the slot up to " + joined(limits, " and ")};
    if (is_short) retention.text += "; raise that, or a short outage loses the route's position";
    if (is_short && settings.repair) retention.severity = mirror::finding::level::warning;
    return retention;
}

}  // namespace mqb::sqlx
