#include "table_editor.hpp"

#include "literals.hpp"
#include "type_mapping.hpp"

namespace mqb::sqlx::schema {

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
    try {
        run(sdk::join("CREATE TABLE ", quote_table(database_.language, is_folded ? lower_case(name) : name), " (", joined(parts), ')',
                      database_.language == dialect::mariadb ? " ENGINE = InnoDB" : ""));
    } catch (const sdk::failure& failed) {
        if (failed.answer == sdk::status::disconnected || !database_.describe(name)) throw;
    }
    return database_.require_table(name);
}

void table_editor::add_column(const table_description& table, const new_column& added) {
    run(sdk::join("ALTER TABLE ", table.sql_name, " ADD COLUMN ", column_sql(added)));
}

void table_editor::widen_column(const table_description& table, const column& current, const sql_type& wider, dialect source) {
    const std::string name = quote(database_.language, current.name);
    if (database_.language == dialect::mariadb) {
        const sql_type collated = current.collation.empty() ? with_exact_collation(database_, wider) : wider;
        run(sdk::join("ALTER TABLE ", table.sql_name, " MODIFY ", name, ' ', collated.sql(), mysql_column_attributes(table, current)));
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

void table_editor::add_unique_key(const table_description& table, std::span<const std::string> names) {
    if (database_.language != dialect::sqlite) return run(sdk::join("ALTER TABLE ", table.sql_name, " ADD UNIQUE ", name_list(names)));
    const std::string index = quote(dialect::sqlite, sdk::join(table.location.name, '_', joined(names, "_"), "_key"));
    run(sdk::join("CREATE UNIQUE INDEX ", index, " ON ", table.sql_name, ' ', name_list(names)));
}

void table_editor::add_foreign_key(const table_description& table, const foreign_key& reference) {
    if (database_.language == dialect::sqlite)
        throw sdk::rejected("SQLite cannot add a foreign key; create the table ", table.sql_name, " with ", foreign_key_sql(reference));
    run(sdk::join("ALTER TABLE ", table.sql_name, " ADD ", foreign_key_sql(reference)));
    // Each cascade would scan the table.
    const bool is_indexed = !table.primary_key.empty() && table.primary_key.front() == reference.columns.front();
    if (database_.language == dialect::postgres && !is_indexed)
        run(sdk::join("CREATE INDEX ON ", table.sql_name, ' ', name_list(reference.columns)));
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
                                    mentions("Unknown database") || mentions("readonly database");
        throw sdk::failure(concerns_route ? failed.answer : sdk::status::rejected, sdk::join("auto_create_table: ", reason, ", in: ", ddl));
    }
    host_.info("auto_create_table: ", ddl);
}

}  // namespace mqb::sqlx::schema
