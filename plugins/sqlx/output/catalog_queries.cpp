#include "catalog_queries.hpp"

namespace mqb::sqlx {

bool is_referenced(connection& database, const table_description& table) {
    const value name{type::text, table.location.name};
    statement query = database.sql("SELECT 1 FROM ");
    if (database.language == dialect::postgres)
        query << "pg_constraint WHERE confrelid = to_regclass(" << value{type::text, table.sql_name} << ")";
    else if (database.language == dialect::mariadb)
        query << "information_schema.key_column_usage WHERE referenced_table_name = " << name
              << " AND referenced_table_schema = " << value{type::text, table.location.schema};
    else
        query << "sqlite_master m, pragma_foreign_key_list(m.name) k WHERE k.\"table\" = " << name << " COLLATE NOCASE";
    return !database.rows(query << " LIMIT 1").empty();
}

// A server that was cloned from the source has the same identifier, but the capture holds no slot or lock there.
bool is_captured_by(connection& database, std::string_view source) {
    if (source.empty() || database.language == dialect::sqlite) return false;
    statement query = database.sql("SELECT 1 FROM ");
    if (database.language == dialect::postgres)
        query << "pg_replication_slots, pg_control_system() WHERE active AND database = current_database() "
                 "AND concat_ws('/', 'postgres', system_identifier, database, slot_name) = "
              << value{type::text, source};
    else
        query << "DUAL WHERE IS_USED_LOCK(SHA2(" << value{type::text, source} << ", 256))";
    try {
        return !database.rows(query).empty();
    } catch (const sql_error& error) {
        if (error.answer != sdk::status::bad_config) throw;
        return false;  // a hosted server may withhold these functions
    }
}

bool can_have_heirs(connection& database, const table_description& table) {
    if (database.language != dialect::postgres) return false;
    statement query = database.sql("SELECT 1 FROM pg_class WHERE relkind = 'r' AND oid = to_regclass(");
    return !database.rows(query << value{type::text, table.sql_name} << ")").empty();
}

std::string column_that_replaces_zero(connection& database, const table_id& table, std::string_view insert) {
    if (database.language != dialect::mariadb) return {};
    statement query = database.sql("SELECT column_name, @@sql_mode FROM information_schema.columns WHERE extra LIKE '%auto_increment%'");
    query << " AND table_name = " << value{type::text, table.name} << " AND table_schema = ";
    if (table.schema.empty())
        query << "DATABASE()";
    else
        query << value{type::text, table.schema};
    const text_rows found = database.rows(query);
    if (found.empty() || found[0][1].find("NO_AUTO_VALUE_ON_ZERO") != std::string::npos) return {};
    std::string words = lower_case(insert);
    const auto is_separator = [](char c) { return std::string_view("(),=`\"\t\r\n").find(c) != std::string_view::npos; };
    std::ranges::replace_if(words, is_separator, ' ');
    return words.find(sdk::join(' ', lower_case(found[0][0]), ' ')) == std::string::npos ? "" : found[0][0];
}

}  // namespace mqb::sqlx
