#include "catalog.hpp"

#include "polite_query.hpp"

#include <map>
#include <set>

namespace mqb::sqlx {

namespace {

constexpr std::uint32_t first_user_oid = 16384;

std::uint32_t parse_oid(const std::string& text) { return broker::number_in<std::uint32_t>(text).value_or(0); }

// An index that was chosen as the replica identity takes precedence, as it does in the stream. Empty if a column is not published.
std::vector<std::size_t> catalog_key(connection& database, const relation& table) {
    const std::string oid = std::to_string(table.oid);
    statement query = database.sql(
        "SELECT attname FROM (SELECT * FROM pg_index WHERE (indisprimary OR indisreplident) "
        "AND indrelid = coalesce((SELECT oid FROM pg_class WHERE oid = ");
    query << value{type::integer, oid} << "), (SELECT c.oid FROM pg_class c JOIN pg_namespace s ON s.oid = relnamespace WHERE nspname = "
          << value{type::text, table.schema} << " AND relname = " << value{type::text, table.name}
          << ")) ORDER BY indisreplident DESC LIMIT 1) i CROSS JOIN unnest(indkey) WITH ORDINALITY k(number, place) "
             "JOIN pg_attribute ON attrelid = indrelid AND attnum = number WHERE place <= indnkeyatts ORDER BY place";
    std::vector<std::size_t> key;
    for (const auto& row : database.rows(query)) {
        const auto found = std::ranges::find(table.columns, row[0], &relation_column::name);
        if (found == table.columns.end()) return {};
        key.push_back(static_cast<std::size_t>(found - table.columns.begin()));
    }
    return key;
}

// The name of the pg_type row `t`, with its schema unless that is pg_catalog or public, whatever the session's search_path is.
constexpr std::string_view type_name_sql =
    "CASE WHEN t.oid IS NULL THEN 'text' WHEN typnamespace::regnamespace::text NOT IN ('pg_catalog', 'public') "
    "AND pg_type_is_visible(t.oid) THEN typnamespace::regnamespace || '.' || format_type(t.oid, modifier) "
    "ELSE regexp_replace(format_type(t.oid, modifier), '^public[.]', '') END";

// Follows domains and arrays down to the type of a single value.
void resolve_user_type(connection& database, const relation_column& source, events::column_definition& column) {
    const std::string oid = std::to_string(source.type_oid);
    const std::string modifier = std::to_string(source.type_modifier);
    statement query = database.sql("WITH RECURSIVE chain(member, modifier, is_array, depth) AS (SELECT ");
    query << value{type::integer, oid} << "::oid, " << value{type::integer, modifier}
          << "::int, false, 0 UNION ALL SELECT CASE typtype WHEN 'd' THEN typbasetype ELSE typelem END, greatest(typtypmod, modifier), "
             "is_array OR typtype <> 'd', depth + 1 FROM chain JOIN pg_type ON oid = member WHERE typtype = 'd' OR typcategory = 'A') "
             "SELECT CASE typtype WHEN 'e' THEN 'enum' ELSE "
          << type_name_sql
          << " END || CASE WHEN is_array THEN '[]' ELSE '' END, enumlabel FROM (SELECT * FROM chain ORDER BY depth DESC LIMIT 1) base "
             "JOIN pg_type t ON t.oid = member LEFT JOIN pg_enum ON enumtypid = member ORDER BY enumsortorder";
    database.query(query, [&](columns, values row) {
        if (row[0].data != column.declared_type) column.base_type = row[0].data;
        if (!row[1].is_null()) column.labels.emplace_back(row[1].data);
    });
}

// The server prints a constant as 1.5, true or 'it''s'::text.
std::optional<std::string> constant_default(std::string_view expression, type kind) {
    if (is_json_number(expression) || expression == "true" || expression == "false") return std::string(expression);
    const std::size_t end = expression.rfind('\'');
    if (!expression.starts_with('\'') || end == 0) return {};
    std::string text;
    for (std::size_t at = 1; at < end; ++at) {
        text += expression[at];
        if (expression[at] == '\'') ++at;
    }
    std::string scratch;
    return std::string(postgres_value(kind, text, scratch).data);
}

void add_column_types(connection& database, const relation& table, std::vector<events::column_definition>& definitions) {
    std::vector<std::string> objects;
    for (const relation_column& column : table.columns) {
        std::string name;
        append_json_string(name, column.name);
        objects.push_back(sdk::join("{\"place\":", objects.size(), ",\"label\":", name, ",\"member\":", column.type_oid,
                                    ",\"modifier\":", column.type_modifier, '}'));
    }
    const std::string json = sdk::join('[', joined(objects), ']');
    const std::string oid = std::to_string(table.oid);
    statement query = database.sql("SELECT ");
    query << type_name_sql << ", attnotnull, attgenerated <> '', pg_get_expr(adbin, 0) FROM json_to_recordset(" << value{type::text, json}
          << ") c(place int, label name, member oid, modifier int) LEFT JOIN pg_type t ON t.oid = member "
             "LEFT JOIN pg_attribute ON attname = label AND atttypid = member AND attrelid = "
          << value{type::integer, oid}
          << " LEFT JOIN pg_attrdef ON adrelid = attrelid AND adnum = attnum AND attgenerated = '' ORDER BY place";
    const text_rows rows = database.rows(query);
    for (std::size_t i = 0; i < definitions.size(); ++i) {
        events::column_definition& column = definitions[i];
        const std::vector<std::string>& row = rows.at(i);
        column.declared_type = row[0];
        column.is_nullable = row[1] != "true";
        column.is_generated = row[2] == "true";
        column.default_expression = row[3];
        column.default_value = constant_default(row[3], table.columns[i].kind);
        if (table.columns[i].type_oid >= first_user_oid) resolve_user_type(database, table.columns[i], column);
    }
}

void require_no_money(const events::table_definition& table) {
    for (const events::column_definition& column : table.columns) {
        if (column.resolved_type() != "money" && column.resolved_type() != "money[]") continue;
        throw sdk::bad_config(
            "format: debezium gives money two decimals, unlike the server's lc_monetary, which would misplace the point in ", table.name,
            '.', column.name, "; use the type numeric or format: row, or set lc_monetary = 'C' for the role to accept that");
    }
}

// The OIDs of a child and its parent for each foreign key between the tables.
std::multimap<std::uint32_t, std::uint32_t> references_among(connection& database, std::span<relation* const> tables) {
    std::vector<published_table> members;
    for (const relation* const table : tables) members.push_back({{}, table->oid});
    const std::string oids = oid_array(members);
    statement query =
        database.sql("SELECT conrelid, confrelid FROM pg_constraint WHERE conrelid <> confrelid AND ARRAY[conrelid, confrelid] <@ ");
    std::multimap<std::uint32_t, std::uint32_t> references;
    for (const auto& row : database.rows(query << value{type::text, oids})) references.emplace(parse_oid(row[0]), parse_oid(row[1]));
    return references;
}

}  // namespace

int major_version(connection& database) {
    const text_rows rows = database.rows(database.sql("SELECT current_setting('server_version_num')::int / 10000"));
    return broker::number_in<int>(rows.at(0).at(0)).value_or(0);
}

lsn flushed_position(connection& database) {
    return parse_lsn(database.rows(database.sql("SELECT pg_current_wal_flush_lsn()")).at(0).at(0)).value_or(0);
}

bool is_excluded(const capture_config& settings, const table_id& table) {
    if (table.name.empty()) return false;
    const bool is_work_table = table.schema == "repack" && (table.name.starts_with("table_") || table.name.starts_with("log_"));
    return (settings.repair && is_work_table) || settings.excludes(table.schema, table.name);
}

// A `cause` is the catalog row that publishes a table. An ALTER TABLE gives some, but not all, of a table's catalog rows a new xmin.
// Within the creating transaction, a new name or schema shows in the command id of the row type.
std::vector<published_table> published_tables(connection& database, const std::string& publication) {
    statement query = database.sql("WITH RECURSIVE p AS (SELECT *, age(xmin) FROM pg_publication WHERE pubname = ");
    query << value{type::text, publication}
          << "), family(member, cause, cause_age) AS (SELECT c.oid, p.oid, p.age FROM p JOIN pg_class c ON puballtables "
             "UNION SELECT prrelid, r.oid, age(r.xmin) FROM p JOIN pg_publication_rel r ON prpubid = p.oid ";
    if (major_version(database) >= 15)
        query << "UNION SELECT c.oid, n.oid, age(n.xmin) FROM p JOIN pg_publication_namespace n ON pnpubid = p.oid "
                 "JOIN pg_class c ON relnamespace = pnnspid ";
    query << "UNION SELECT inhrelid, cause, cause_age FROM family JOIN pg_inherits ON inhparent = member "
             "JOIN pg_class c ON c.oid = inhrelid WHERE relispartition) "
             "SELECT nspname, relname, c.oid, cause, cause < c.oid AND cause_age > age(c.xmin) AND relfilenode = c.oid AND NOT EXISTS "
             "(SELECT FROM pg_attribute a WHERE attrelid = c.oid AND (atthasmissing OR NOT a.xmin = c.xmin)) "
             "AND EXISTS (SELECT FROM pg_type t, pg_attribute a WHERE t.oid = reltype AND attrelid = c.oid AND attnum = -1 AND t.cmin = "
             "a.cmin), "
             "has_schema_privilege(s.oid, 'USAGE') AND has_any_column_privilege(c.oid, 'SELECT') AND NOT row_security_active(c.oid), "
             "has_table_privilege(c.oid, 'SELECT'), root_schema, root_name "
             "FROM p, (SELECT member, min(cause) AS cause, max(cause_age) AS cause_age FROM family GROUP BY 1) f "
             "JOIN pg_class c ON c.oid = member JOIN pg_namespace s ON s.oid = relnamespace "
             "LEFT JOIN LATERAL (SELECT n.nspname, t.relname FROM pg_class t JOIN pg_namespace n ON n.oid = t.relnamespace "
             "WHERE c.relispartition AND t.oid = pg_partition_root(c.oid) LIMIT 1) root(root_schema, root_name) ON true "
             "WHERE relkind IN ('r', 'p') AND relpersistence = 'p' AND CASE WHEN pubviaroot THEN NOT relispartition "
             "OR c.oid NOT IN (SELECT inhrelid FROM pg_inherits JOIN family ON inhparent = member) ELSE relkind = 'r' END AND c.oid >= "
          << std::to_string(first_user_oid) << " ORDER BY c.oid";
    std::vector<published_table> tables;
    for (const auto& row : database.rows(query))
        tables.push_back({{row[0], row[1]},
                          parse_oid(row[2]),
                          row[3],
                          row[4] == "true",
                          row[5] == "true",
                          row[5] == "true" && row[6] == "true",
                          {row[7], row[8]}});
    return tables;
}

std::string oid_array(std::span<const published_table> tables) {
    std::vector<std::string> oids;
    for (const published_table& table : tables) oids.push_back(std::to_string(table.oid));
    return sdk::join('{', joined(oids), '}');
}

bool find_root(connection& database, relation& table) {
    const std::string oid = std::to_string(table.oid);
    statement query = database.sql(
        "SELECT nspname, root.relname FROM pg_class c LEFT JOIN pg_class root ON c.relispartition AND root.oid = pg_partition_root(c.oid) "
        "LEFT JOIN pg_namespace s ON s.oid = root.relnamespace WHERE c.oid = ");
    const text_rows found = database.rows(query << value{type::integer, oid});
    if (found.empty()) return false;
    table.root_schema = found[0][0];
    table.root_name = found[0][1];
    return true;
}

events::table_definition define_table(connection& database, const relation& table, const capture_config& settings, bool needs_types) {
    events::table_definition definition{table.schema, table.name};
    definition.root_schema = table.root_schema;
    definition.root_name = table.root_name;
    definition.has_full_old_rows = table.has_full_identity;
    for (const relation_column& column : table.columns) definition.columns.push_back({column.name});
    // The stream marks the columns of the key, but does not give their order.
    definition.key = catalog_key(database, table);
    if (!table.has_full_identity && !std::ranges::is_permutation(definition.key, table.key)) definition.key = table.key;
    if (needs_types || settings.needs_column_types() || settings.source_types) add_column_types(database, table, definition.columns);
    if (settings.is_debezium() && !database.money.has_cents()) require_no_money(definition);
    return definition;
}

// Column lists and row filters exist since version 15. Before 18, no generated column is sent, even if the view lists it.
std::optional<snapshots::table_query> published_query(connection& database, const table_id& table, const capture_config& settings) {
    const std::string name = table.text();
    statement query = database.sql(
        "SELECT c.oid, relkind = 'p', relreplident = 'f', to_jsonb(p) ->> 'rowfilter', attname, atttypid, atttypmod "
        "FROM pg_publication_tables p JOIN pg_class c ON relnamespace = (SELECT oid FROM pg_namespace WHERE nspname = schemaname) AND "
        "relname = ");
    query << value{type::text, table.name}
          << " LEFT JOIN pg_attribute ON attrelid = c.oid AND attnum > 0 AND NOT attisdropped "
             "AND (attgenerated = '' OR current_setting('server_version_num')::int >= 180000) "
             "AND coalesce(to_jsonb(p) -> 'attnames' ? attname::text, true) WHERE tablename = relname AND schemaname = "
          << value{type::text, table.schema} << " AND pubname = " << value{type::text, settings.publication} << " ORDER BY attnum";
    const text_rows rows = query_politely(database, query);  // the view locks every published table in turn
    if (rows.empty()) return {};
    relation described{table.schema, table.name};
    described.oid = parse_oid(rows[0][0]);
    described.has_full_identity = rows[0][2] == "true";
    for (const auto& row : rows) {
        if (row[4].empty()) continue;
        const std::uint32_t type_oid = parse_oid(row[5]);
        described.columns.push_back({row[4], postgres_type(type_oid), type_oid, broker::number_in<std::int32_t>(row[6]).value_or(-1)});
    }
    described.key = catalog_key(database, described);
    find_root(database, described);
    const bool is_partitioned = rows[0][1] == "true";
    return snapshots::table_query{define_table(database, described, settings, true), is_partitioned ? name : "ONLY " + name, rows[0][3]};
}

std::vector<relation*> children_first(connection& database, std::vector<relation*> tables) {
    if (tables.size() < 2) return tables;
    auto references = references_among(database, tables);
    for (auto next = tables.begin(); next != tables.end() && !references.empty(); ++next) {
        std::set<std::uint32_t> parents;
        for (const auto& reference : references) parents.insert(reference.second);
        const auto childless = std::find_if(next, tables.end(), [&](const relation* table) { return !parents.contains(table->oid); });
        if (childless != tables.end()) std::rotate(next, childless, childless + 1);
        references.erase((*next)->oid);
    }
    return tables;
}

}  // namespace mqb::sqlx
