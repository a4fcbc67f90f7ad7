#include "target_rules.hpp"

namespace mqb::sqlx {

namespace {

// The first few names, or an empty text.
std::string rules_of(connection& database, const table_id& table, std::string_view rules) {
    if (rules.empty()) return {};
    statement query = database.sql(sdk::join("SELECT DISTINCT r FROM (", rules, ") rules WHERE s = "));
    database.language.append_schema(query, table.schema);
    if (!table.name.empty()) query << " AND t = " << value{type::text, table.name};
    std::string names;
    for (const auto& row : database.rows(query << " ORDER BY 1 LIMIT 10")) names += (names.empty() ? "" : ", ") + broker::quoted(row[0]);
    return names;
}

bool may_skip_foreign_keys(connection& database) {
    try {
        database.rows(database.sql(database.language.text.foreign_key_bypass));
        return true;
    } catch (const sql_error& error) {
        if (error.answer != sdk::status::bad_config) throw;
        return false;
    }
}

}  // namespace

void warn_of_triggers(sdk::host_ref host, connection& database, const table_id& table) {
    const std::string names = rules_of(database, table, database.language.text.triggers_query);
    if (names.empty()) return;
    host.warning("the target's triggers ", names, " fire for mirrored changes, and can change or duplicate rows",
                 database.language.text.rules_remedy);
}

void warn_of_delete_cascades(sdk::host_ref host, connection& database, const table_id& parent) {
    const std::string names = rules_of(database, parent, database.language.text.delete_cascades_query);
    if (names.empty()) return;
    host.warning("the target's foreign keys cascade a delete in ", parent.text(), " to ", names,
                 ", which loses rows if the source lacks these keys or has moved a row between partitions",
                 database.language.text.rules_remedy);
}

void warn_of_missing_privileges(sdk::host_ref host, connection& database, const table_id& table) {
    const dialect_text& text = database.language.text;
    const std::string keys = rules_of(database, table, text.late_keys_query);
    if (!keys.empty() && !may_skip_foreign_keys(database))
        host.warning("under the foreign keys ", keys, ", a row can arrive before its parent and stop the mirror; ",
                     text.foreign_key_bypass_grant, " to the user");
    const std::string tables = rules_of(database, table, text.closed_tables_query);
    if (!tables.empty()) host.warning("the user lacks INSERT, UPDATE or DELETE on ", tables, ", so a change there would stop the mirror");
}

}  // namespace mqb::sqlx
