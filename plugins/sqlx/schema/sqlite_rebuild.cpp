#include "sqlite_rebuild.hpp"

#include "sql/scanner.hpp"

namespace mqb::sqlx::schema {

namespace {

// A transaction in which dropping or renaming a table affects neither other tables nor views.
void in_detached_transaction(connection& database, const std::function<void()>& work) {
    const std::string checks = database.rows(database.sql("SELECT * FROM pragma_foreign_keys")).at(0).at(0);
    const std::string restoration = "PRAGMA legacy_alter_table = 0; PRAGMA foreign_keys = " + checks;
    database.execute("PRAGMA legacy_alter_table = 1; PRAGMA foreign_keys = 0");
    try {
        database.transaction(work);
    } catch (const sdk::failure& failed) {
        if (failed.answer != sdk::status::disconnected) database.execute(restoration);
        throw;
    }
    database.execute(restoration);
}

text_rows sqlite_definitions(connection& database, const table_description& table, std::string_view kinds) {
    statement query = database.sql("SELECT sql FROM sqlite_master WHERE sql IS NOT NULL AND type IN (");
    return database.rows(query << kinds << ") AND tbl_name = " << value{type::text, table.location.name} << " COLLATE NOCASE");
}

void require_plain_definition(connection& database, const table_description& table) {
    constexpr std::string_view clauses[] = {"as",         "autoincrement", "check",  "collate", "conflict",
                                            "deferrable", "strict",        "unique", "virtual", "without"};
    const std::string definition = lower_case(sqlite_definitions(database, table, "'table', 'view'").at(0).at(0));
    for (scanner input{definition}; !input.rest.empty(); input.take(1)) {
        const std::string_view word = input.take_while([](char c) { return base::is_alphanumeric(c) || c == '_' || c == '"'; });
        if (std::ranges::count(clauses, word) != 0)
            throw sdk::rejected("SQLite must copy the table ", table.sql_name, " to alter it, which would lose its clause ",
                                broker::quoted(word), "; create it again with the source's columns and key");
    }
}

}  // namespace

void rebuild_sqlite_table(table_editor& editor, connection& database, const table_description& wanted,
                          std::span<const foreign_key> references) {
    require_plain_definition(database, wanted);
    std::vector<std::string> parts;
    for (const column& kept : wanted.columns) {
        std::string part = sdk::join(database.language.quote(kept.name), ' ', kept.declared_type);
        if (!kept.is_nullable) part += " NOT NULL";
        if (!kept.default_sql.empty()) part += sdk::join(" DEFAULT (", kept.default_sql, ')');
        parts.push_back(std::move(part));
    }
    if (!wanted.primary_key.empty()) parts.push_back("PRIMARY KEY " + database.language.name_list(wanted.primary_key));
    for (const foreign_key& reference : references) parts.push_back(editor.foreign_key_sql(reference));
    in_detached_transaction(database, [&] {
        const text_rows dependents = sqlite_definitions(database, wanted, "'index', 'trigger'");
        editor.run(sdk::join("CREATE TABLE mqb_rebuilt (", joined(parts), ')'));
        editor.run("INSERT INTO mqb_rebuilt SELECT * FROM " + wanted.sql_name);
        editor.run("DROP TABLE " + wanted.sql_name);
        editor.run("ALTER TABLE mqb_rebuilt RENAME TO " + database.language.quote(wanted.location.name));
        for (const auto& row : dependents) editor.run(row.at(0));
    });
}

void drop_sqlite_table(table_editor& editor, connection& database, const table_description& table) {
    in_detached_transaction(database, [&] { editor.run("DROP TABLE " + table.sql_name); });
}

}  // namespace mqb::sqlx::schema
