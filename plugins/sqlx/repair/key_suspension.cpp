#include "key_suspension.hpp"

#include "syntax.hpp"

namespace mqb::sqlx::repair {

namespace {

// Ends the comment of a key that was valid before its suspension.
constexpr std::string_view validation_note = "' (mqbridge validates it after a repair)'";

void run_each(connection& database, std::span<const std::string> statements) {
    for (const std::string& text : statements) run_once(database, text);
}

void run_with_keys_switched_off(connection& database, std::span<const std::string> statements) {
    const std::string_view key_switch = database.language.text.foreign_key_switch;
    database.execute(sdk::join(key_switch, 0));
    try {
        database.transaction([&] { run_each(database, statements); });
    } catch (const sdk::failure& failed) {
        if (failed.answer != sdk::status::disconnected) database.execute(sdk::join(key_switch, 1));
        throw;
    }
    database.execute(sdk::join(key_switch, 1));
}

bool may_bypass_keys(connection& database) {
    try {
        run_once(database, database.language.text.foreign_key_bypass);
        return true;
    } catch (const sql_error& error) {
        if (error.answer != sdk::status::bad_config) throw;
        return false;
    }
}

void alter_key(connection& database, const std::string& ddl) {
    try {
        database.execute(ddl);
    } catch (const sql_error& error) {
        if (error.answer != sdk::status::bad_config) throw;
        throw sdk::bad_config("a foreign key prevents the repair, and cannot be suspended: ", error.what(),
                              "; repair the related tables first, or ", database.language.text.foreign_key_bypass_grant, " to the user");
    }
}

// Returns the commands that add it again.
std::string drop_key(connection& database, const constraint_id& key) {
    const std::string table = database.language.quote_table(key.table.text());
    statement query = database.sql(
        "SELECT format('ALTER TABLE %1$s ADD CONSTRAINT %2$I %3$s NOT VALID; COMMENT ON CONSTRAINT %2$I ON %1$s IS %4$L', "
        "conrelid::regclass, conname, pg_get_constraintdef(oid), concat(obj_description(oid, 'pg_constraint'), CASE WHEN convalidated "
        "THEN ");
    query << validation_note << " END)) FROM pg_constraint WHERE conname = " << value{type::text, key.name}
          << " AND conrelid = to_regclass(" << value{type::text, table} << ")";
    const text_rows found = database.rows(query);
    if (found.empty()) throw sdk::retry_later("the foreign key ", broker::quoted(key.name), " was dropped during a repair");
    alter_key(database, sdk::join("ALTER TABLE ", table, " DROP CONSTRAINT ", database.language.quote(key.name)));
    return found[0][0];
}

void run_with_keys_dropped(connection& database, std::span<const constraint_id> suspended, std::span<const std::string> statements) {
    database.transaction([&] {
        std::vector<std::string> restorations;
        for (const constraint_id& key : suspended) restorations.push_back(drop_key(database, key));
        run_each(database, statements);
        database.execute("SET CONSTRAINTS ALL IMMEDIATE");  // a table with deferred checks cannot be altered
        for (const std::string& ddl : restorations) alter_key(database, ddl);
    });
}

bool acts_as_replica(connection& database) { return run_once(database, "SHOW session_replication_role").at(0).at(0) == "replica"; }

}  // namespace

void run_without_keys(connection& database, std::span<const constraint_id> suspended, std::span<const std::string> statements) {
    const std::string_view bypass = database.language.text.foreign_key_bypass;
    if (bypass.empty()) return run_with_keys_switched_off(database, statements);
    const bool needs_bypass = !suspended.empty() && !acts_as_replica(database);
    if (needs_bypass && !may_bypass_keys(database)) return run_with_keys_dropped(database, suspended, statements);
    database.transaction([&] {
        if (needs_bypass) run_once(database, bypass);
        run_each(database, statements);
    });
}

void validate_suspended_keys(connection& database, const table_description& table) {
    if (database.language.text.foreign_key_bypass.empty()) return;
    statement query = database.sql(
        "SELECT format('ALTER TABLE %1$s VALIDATE CONSTRAINT %2$I; COMMENT ON CONSTRAINT %2$I ON %1$s IS %3$L', conrelid::regclass, "
        "conname, ");
    query << "replace(note, " << validation_note
          << ", '')) FROM pg_constraint, obj_description(oid, 'pg_constraint') note WHERE strpos(note, " << validation_note
          << ") > 0 AND to_regclass(" << value{type::text, table.sql_name} << ") IN (conrelid, confrelid)";
    for (const auto& row : database.rows(query)) {
        try {
            database.execute(row[0]);
        } catch (const sql_error& error) {
            if (error.answer == sdk::status::disconnected) throw;  // otherwise the repair of the other table tries again
        }
    }
}

}  // namespace mqb::sqlx::repair
