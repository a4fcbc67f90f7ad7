#include "access.hpp"

#include "sql/mirror_direction.hpp"

namespace mqb::sqlx {

std::string origin_of(connection& database) {
    const text_rows found = database.optional_rows(database.sql(database.language.text.origin_query));
    return found.empty() ? "" : found[0][0];
}

std::string server_start_of(connection& database) {
    const text_rows found = database.optional_rows(database.sql("SELECT extract(epoch FROM pg_postmaster_start_time())::text"));
    return found.empty() ? "" : found[0][0];
}

std::string read_obstacle(connection& database, const table_id& table, const capture_config& settings) {
    statement query = database.sql("SELECT row_security_active(c.oid), has_schema_privilege(s.oid, 'USAGE') AND NOT EXISTS ");
    query << "(SELECT FROM pg_attribute WHERE attrelid = c.oid AND attnum > 0 AND NOT attisdropped AND " << is_sent_sql
          << " AND NOT has_column_privilege(attrelid, attnum, 'SELECT')) FROM pg_class c JOIN pg_namespace s ON s.oid = relnamespace "
             "LEFT JOIN pg_publication p ON pubname = "
          << value{type::text, settings.publication}
          << " LEFT JOIN pg_publication_rel r ON prpubid = p.oid AND prrelid = c.oid WHERE nspname = " << value{type::text, table.schema}
          << " AND relname = " << value{type::text, table.name};
    for (const auto& row : database.rows(query)) {
        if (row[0] == "true") return "row-level security can hide its rows from the source's user; give that user BYPASSRLS";
        if (row[1] != "true") return "the source's user may not read it; grant SELECT on the table and USAGE on its schema";
    }
    return {};
}

// Unlike information_schema, pg_class also lists the tables that the user may not read.
std::string unchecked_direction_warning(connection& database) {
    statement query = database.sql("SELECT nspname FROM pg_class c JOIN pg_namespace s ON s.oid = relnamespace WHERE relname = ");
    query << value{type::text, mirror_table_name}
          << " AND NOT (has_schema_privilege(s.oid, 'USAGE') AND has_table_privilege(c.oid, 'SELECT')) ORDER BY nspname";
    std::vector<std::string> hidden;
    for (const auto& row : database.optional_rows(query)) hidden.push_back(sdk::join(row[0], '.', mirror_table_name));
    if (hidden.empty()) return {};
    return sdk::join("cannot check the direction of the mirror: the source is or was itself the target of one, and its user may not read ",
                     joined(hidden),
                     "; make sure that the two URLs are not swapped, and grant SELECT on that table and USAGE on its schema");
}

}  // namespace mqb::sqlx
