#include "target_rules.hpp"

namespace mqb::sqlx {

namespace {

// By dialect. Each query gives the name of a rule, and the schema and name of its table.
struct rule_queries {
    std::string_view postgres, mariadb, sqlite;
};

// The first few names, or an empty text.
std::string rules_of(connection& database, const table_id& table, const rule_queries& queries) {
    std::string_view rules = queries.sqlite, default_schema = "''";
    if (database.language == dialect::postgres) {
        rules = queries.postgres;
        default_schema = "current_schema()";
    } else if (database.language == dialect::mariadb) {
        rules = queries.mariadb;
        default_schema = "DATABASE()";
    }
    if (rules.empty()) return {};
    statement query = database.sql(sdk::join("SELECT DISTINCT r FROM (", rules, ") rules WHERE s = "));
    if (table.schema.empty())
        query << default_schema;
    else
        query << value{type::text, table.schema};
    if (!table.name.empty()) query << " AND t = " << value{type::text, table.name};
    std::string names;
    for (const auto& row : database.rows(query << " ORDER BY 1 LIMIT 10")) names += (names.empty() ? "" : ", ") + broker::quoted(row[0]);
    return names;
}

std::string_view remedy_for_rules(const connection& database) {
    if (database.language != dialect::postgres) return "; drop them";
    return "; drop them, or with a PostgreSQL source run ALTER ROLE ... SET session_replication_role = replica for the mirror's user";
}

bool may_skip_foreign_keys(connection& database) {
    try {
        database.rows(database.sql("SELECT set_config('session_replication_role', 'replica', true)"));
        return true;
    } catch (const sql_error& error) {
        if (error.answer != sdk::status::bad_config) throw;
        return false;
    }
}

}  // namespace

void warn_of_triggers(sdk::host_ref host, connection& database, const table_id& table) {
    constexpr rule_queries triggers{
        "SELECT tgname r, nspname s, relname t FROM pg_trigger JOIN pg_class c ON c.oid = tgrelid "
        "JOIN pg_namespace n ON n.oid = relnamespace "
        "WHERE NOT tgisinternal AND tgenabled = 'O' AND current_setting('session_replication_role') <> 'replica'",
        "SELECT trigger_name r, event_object_schema s, event_object_table t FROM information_schema.triggers",
        "SELECT name r, '' s, tbl_name t FROM sqlite_master WHERE type = 'trigger'"};
    const std::string names = rules_of(database, table, triggers);
    if (names.empty()) return;
    host.warning("the target's triggers ", names, " fire for mirrored changes, and can change or duplicate rows",
                 remedy_for_rules(database));
}

void warn_of_delete_cascades(sdk::host_ref host, connection& database, const table_id& parent) {
    constexpr rule_queries cascades{
        "SELECT conrelid::regclass::text r, nspname s, relname t FROM pg_constraint JOIN pg_class c ON c.oid = confrelid "
        "JOIN pg_namespace n ON n.oid = relnamespace "
        "WHERE confdeltype IN ('c', 'n', 'd') AND current_setting('session_replication_role') <> 'replica'",
        "SELECT table_name r, unique_constraint_schema s, referenced_table_name t FROM information_schema.referential_constraints "
        "WHERE delete_rule IN ('CASCADE', 'SET NULL')",
        "SELECT m.name r, '' s, k.\"table\" t FROM sqlite_master m, pragma_foreign_key_list(m.name) k "
        "WHERE k.on_delete NOT IN ('NO ACTION', 'RESTRICT')"};
    const std::string names = rules_of(database, parent, cascades);
    if (names.empty()) return;
    host.warning("the target's foreign keys cascade a delete in ", parent.text(), " to ", names,
                 ", which loses rows if the source lacks these keys or has moved a row between partitions", remedy_for_rules(database));
}

void warn_of_missing_privileges(sdk::host_ref host, connection& database, const table_id& table) {
    constexpr rule_queries late_keys{
        "SELECT conname r, nspname s, relname t FROM pg_constraint JOIN pg_class c ON c.oid = conrelid "
        "JOIN pg_namespace n ON n.oid = relnamespace "
        "WHERE contype = 'f' AND (condeferrable OR conrelid = confrelid) AND current_setting('session_replication_role') <> 'replica'",
        "", ""};
    constexpr rule_queries closed_tables{
        "SELECT relname r, nspname s, relname t FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace WHERE relkind IN ('r', 'p') "
        "AND NOT (has_table_privilege(c.oid, 'INSERT') AND has_table_privilege(c.oid, 'UPDATE') AND has_table_privilege(c.oid, 'DELETE'))",
        "", ""};
    const std::string keys = rules_of(database, table, late_keys);
    if (!keys.empty() && !may_skip_foreign_keys(database))
        host.warning(
            "under the foreign keys ", keys,
            ", a row can arrive before its parent and stop the mirror; GRANT SET ON PARAMETER session_replication_role to the user");
    const std::string tables = rules_of(database, table, closed_tables);
    if (!tables.empty()) host.warning("the user lacks INSERT, UPDATE or DELETE on ", tables, ", so a change there would stop the mirror");
}

}  // namespace mqb::sqlx
