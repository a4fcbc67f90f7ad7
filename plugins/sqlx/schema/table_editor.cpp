#include "table_editor.hpp"

#include "sql/literals.hpp"
#include "sql/scanner.hpp"
#include "sql/type_mapping.hpp"

namespace mqb::sqlx::schema {

namespace {

constexpr std::string_view own_key_prefix = "mqb_";

// Removes or rewrites the attributes of a MySQL column that contradict its new type.
std::string attributes_for_type(std::string_view attributes, const sql_type& wider) {
    scanner input{attributes};
    for (const std::string_view clause : {" CHARACTER SET ", " COLLATE "})
        if (!wider.collation.empty() && input.skip(clause)) input.take(input.rest.find(' '));
    std::string result;
    while (wider.group == family::timestamp && !input.rest.empty() && !input.rest.starts_with(" COMMENT ")) {
        if (input.skip(" CURRENT_TIMESTAMP")) {
            input.take(input.rest.find(' '));
            result += sdk::join(" CURRENT_TIMESTAMP(", wider.scale, ')');
        } else {
            result += input.take(1);
        }
    }
    result += input.rest;
    return result;
}

}  // namespace

bool is_own_foreign_key(const foreign_key& reference) { return reference.name.starts_with(own_key_prefix); }

std::string_view name_problem(dialect language, std::string_view name) {
    if (name.empty()) return "is empty";
    if (std::ranges::any_of(name, [](char c) { return static_cast<unsigned char>(c) < ' '; })) return "has a control character";
    if (language == dialect::postgres) return name.size() > 63 ? "is longer than 63 bytes" : "";
    if (language == dialect::sqlite) return name.size() > 255 ? "is longer than 255 bytes" : "";
    if (name.ends_with(' ')) return "ends with a space";
    return text_length(name) > 64 ? "is longer than 64 characters" : "";
}

void check_table_id(dialect language, const table_id& table) {
    std::string_view problem = name_problem(language, table.name);
    if (problem.empty() && !table.schema.empty()) problem = name_problem(language, table.schema);
    if (!problem.empty()) throw sdk::rejected("cannot create the table ", broker::quoted(table.name), ": its name ", problem);
}

table_description table_editor::create(const std::string& name, std::span<const new_column> definitions, std::span<const std::string> key,
                                       std::span<const foreign_key> references) {
    std::vector<std::string> parts;
    for (const new_column& added : definitions)
        parts.push_back(column_sql(added) + (std::ranges::count(key, added.name) != 0 ? " NOT NULL" : ""));
    if (!key.empty()) parts.push_back("PRIMARY KEY " + name_list(key));
    for (const foreign_key& reference : references) parts.push_back(foreign_key_sql(reference));
    const bool is_folded = database_.language == dialect::postgres && !name.starts_with('"');
    const std::string stored_name = is_folded ? lower_case(name) : name;
    create_schema(table_id::parse(stored_name).schema);
    try {
        run(sdk::join("CREATE TABLE ", quote_table(database_.language, stored_name), " (", joined(parts), ')',
                      database_.language == dialect::mariadb ? " ENGINE = InnoDB" : ""));
    } catch (const sdk::failure& failed) {
        if (failed.answer == sdk::status::disconnected || !database_.describe(name)) throw;
    }
    return database_.require_table(name);
}

// IF NOT EXISTS would need the privilege even for a schema that exists.
void table_editor::create_schema(const std::string& name) {
    if (name.empty()) return;
    if (database_.language == dialect::sqlite) {
        if (lower_case(name) == "main") return;
        throw sdk::bad_config("table: SQLite has no schemas; replace the dot after ", broker::quoted(name), " with an underscore");
    }
    statement search =
        database_.sql(database_.language == dialect::postgres ? "SELECT 1 FROM pg_namespace WHERE nspname = "
                                                              : "SELECT 1 FROM information_schema.schemata WHERE schema_name = ");
    search << value{type::text, name};
    if (!database_.rows(search).empty()) return;
    try {
        run("CREATE SCHEMA " + quote(database_.language, name));
    } catch (const sdk::failure& failed) {
        if (failed.answer == sdk::status::disconnected || database_.rows(search).empty()) throw;
    }
}

void table_editor::add_column(const table_description& table, const new_column& added) {
    run(sdk::join("ALTER TABLE ", table.sql_name, " ADD COLUMN ", column_sql(added)));
}

void table_editor::widen_column(const table_description& table, const column& current, const sql_type& wider, dialect source) {
    const std::string name = quote(database_.language, current.name);
    if (database_.language == dialect::mariadb) {
        require_no_foreign_key(table, current, wider);
        const sql_type collated = current.collation.empty() ? with_exact_collation(database_, wider) : wider;
        const std::string attributes = attributes_for_type(mysql_column_attributes(table, current), collated);
        run(sdk::join("ALTER TABLE ", table.sql_name, " MODIFY ", name, ' ', collated.sql(), attributes));
        return;
    }
    std::string ddl = sdk::join("ALTER TABLE ", table.sql_name, " ALTER ", name, " TYPE ", wider.sql());
    statement own_collation = database_.sql(
        "SELECT attcollation::regcollation::text FROM pg_attribute JOIN pg_type t ON t.oid = atttypid WHERE attcollation <> typcollation "
        "AND attrelid = to_regclass(");
    own_collation << value{type::text, table.sql_name} << ") AND attname = " << value{type::text, current.name};
    for (const auto& row : database_.rows(own_collation)) ddl += " COLLATE " + row[0];
    // MySQL adds bits on the left, and PostgreSQL on the right.
    if (wider.group == family::bits) ddl += sdk::join(" USING ", name, source == dialect::mariadb ? "::bigint::" : "::", wider.sql());
    run(ddl);
}

// MySQL cannot alter both ends of a key at once, and a crash after dropping the key would lose it.
void table_editor::require_no_foreign_key(const table_description& table, const column& current, const sql_type& wider) {
    statement search = database_.sql("SELECT constraint_name, table_name FROM information_schema.key_column_usage WHERE (");
    search << value{type::text, table.location.schema} << ", " << value{type::text, table.location.name} << ", "
           << value{type::text, current.name}
           << ") IN ((table_schema, table_name, column_name), (referenced_table_schema, referenced_table_name, referenced_column_name)) "
              "AND referenced_table_name IS NOT NULL";
    const text_rows keys = database_.rows(search);
    if (keys.empty()) return;
    throw sdk::rejected("the column ", broker::quoted(current.name), " of ", table.sql_name, " must become ", wider.sql(),
                        ", but the foreign key ", quote(dialect::mariadb, keys[0][0]), " of ", quote(dialect::mariadb, keys[0][1]),
                        " uses it; drop that key, widen the columns at both ends, and add it again");
}

void table_editor::add_primary_key(const table_description& table, std::span<const std::string> names) {
    run_unchecked(sdk::join("ALTER TABLE ", table.sql_name, " ADD PRIMARY KEY ", name_list(names)));
}

// A MySQL source can have duplicates in these columns. With a unique index, MySQL's upsert would merge those rows.
void table_editor::index_referenced_columns(const table_description& table, std::span<const std::string> names) {
    if (std::ranges::any_of(table.unique_keys, [&](const auto& unique) { return std::ranges::equal(unique, names); })) return;
    if (database_.language == dialect::postgres) return run(sdk::join("ALTER TABLE ", table.sql_name, " ADD UNIQUE ", name_list(names)));
    if (database_.language == dialect::mariadb) return run(sdk::join("ALTER TABLE ", table.sql_name, " ADD INDEX ", name_list(names)));
    const std::string index = quote(dialect::sqlite, sdk::join(table.location.name, '_', joined(names, "_"), "_key"));
    run(sdk::join("CREATE UNIQUE INDEX ", index, " ON ", table.sql_name, ' ', name_list(names)));
}

void table_editor::add_foreign_key(const table_description& table, const foreign_key& reference) {
    if (database_.language == dialect::sqlite)
        throw sdk::rejected("SQLite cannot add a foreign key; create the table ", table.sql_name, " with ", foreign_key_sql(reference));
    const bool is_postgres = database_.language == dialect::postgres;
    const std::string clause = foreign_key_sql(reference);
    const std::string name = sdk::join(own_key_prefix, broker::hex_of(sdk::id_from_text(table.sql_name + clause).data()));
    run_unchecked(sdk::join("ALTER TABLE ", table.sql_name, " ADD CONSTRAINT ", name, ' ', clause, is_postgres ? " NOT VALID" : ""));
    // Each cascade would scan the table.
    const bool is_indexed = !table.primary_key.empty() && table.primary_key.front() == reference.columns.front();
    if (is_postgres && !is_indexed)
        run(sdk::join("CREATE INDEX IF NOT EXISTS ", name, " ON ", table.sql_name, ' ', name_list(reference.columns)));
}

void table_editor::drop_foreign_key(const table_description& table, const foreign_key& reference) {
    const std::string_view kind = database_.language == dialect::postgres ? "CONSTRAINT " : "FOREIGN KEY ";
    run(sdk::join("ALTER TABLE ", table.sql_name, " DROP ", kind, quote(database_.language, reference.name)));
}

std::string table_editor::name_list(std::span<const std::string> names) const {
    std::vector<std::string> parts;
    for (const std::string& name : names) parts.push_back(quote(database_.language, name));
    return sdk::join('(', joined(parts), ')');
}

std::string table_editor::column_sql(const new_column& added) {
    if (const std::string_view problem = name_problem(database_.language, added.name); !problem.empty())
        throw sdk::rejected("cannot create the column ", broker::quoted(added.name), ": its name ", problem,
                            "; rename the field, or set extra_column");
    // Without explicit_defaults_for_timestamp, the server would make it NOT NULL and update it by itself.
    const bool is_automatic = database_.language == dialect::mariadb && added.declared.name == "timestamp";
    if (is_automatic) database_.execute("SET explicit_defaults_for_timestamp = ON");
    return sdk::join(quote(database_.language, added.name), ' ', with_exact_collation(database_, added.declared).sql());
}

std::string table_editor::foreign_key_sql(const foreign_key& reference) const {
    return sdk::join("FOREIGN KEY ", name_list(reference.columns), " REFERENCES ", quote_table(database_.language, reference.parent.text()),
                     ' ', name_list(reference.parent_columns), " ON UPDATE ", reference.on_update, " ON DELETE ", reference.on_delete);
}

// MODIFY drops all that it does not repeat: the collation, NOT NULL, the default, AUTO_INCREMENT and the comment.
std::string table_editor::mysql_column_attributes(const table_description& table, const column& current) {
    database_.execute("SET sql_quote_show_create = ON");
    const std::string definition = database_.rows(database_.sql("SHOW CREATE TABLE ") << table.sql_name).at(0).at(1);
    const std::string start = sdk::join("\n  ", quote(dialect::mariadb, current.name), ' ', current.declared_type);
    const std::size_t found = definition.find(start);
    if (found == std::string::npos)
        throw sdk::rejected("cannot read the definition of the column ", broker::quoted(current.name), " of ", table.sql_name,
                            "; widen it with ALTER TABLE");
    const std::size_t begin = found + start.size();
    std::string attributes = definition.substr(begin, definition.find('\n', begin) - begin);
    if (attributes.ends_with(',')) attributes.pop_back();
    return attributes;
}

// Without MySQL's foreign_key_checks.
void table_editor::run_unchecked(const std::string& ddl) {
    if (database_.language != dialect::mariadb) return run(ddl);
    const std::string restoration = "SET foreign_key_checks = @mqb_checks";
    database_.execute("SET @mqb_checks = @@foreign_key_checks, foreign_key_checks = 0");
    try {
        run(ddl);
    } catch (const sdk::failure& failed) {
        if (failed.answer != sdk::status::disconnected) database_.execute(restoration);
        throw;
    }
    database_.execute(restoration);
}

void table_editor::run(const std::string& ddl) {
    try {
        if (database_.language == dialect::mariadb) {
            statement attributed = database_.sql(ddl);
            attributed.has_message_values = true;
            database_.query(attributed);
        } else {
            database_.transaction([&] { database_.execute(ddl); });
        }
    } catch (const sql_error& failed) {
        if (failed.answer == sdk::status::disconnected || failed.answer == sdk::status::retry) throw;
        const std::string_view reason = failed.what();
        const auto mentions = [&](std::string_view text) { return reason.find(text) != std::string_view::npos; };
        const bool concerns_route = mentions("SQLSTATE 42501") || mentions("SQLSTATE 3F000") || mentions("command denied") ||
                                    mentions("Access denied") || mentions("Unknown database") || mentions("readonly database");
        const bool is_oversized = mentions("(error 1118)") || mentions("(error 1071)");
        const std::string_view advice =
            is_oversized ? "; define the table yourself, with shorter key columns and TEXT for other strings" : "";
        throw sdk::failure(concerns_route ? failed.answer : sdk::status::rejected,
                           sdk::join("auto_create_table: ", reason, advice, ", in: ", ddl));
    }
    host_.info("auto_create_table: ", ddl);
}

}  // namespace mqb::sqlx::schema
