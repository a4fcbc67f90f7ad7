#include "catalog.hpp"

#include "binlog/logged_statement.hpp"
#include "server.hpp"

#include <mysqld_error.h>

namespace mqb::sqlx::mysql {

namespace {

using binlog::sql_tokens;

std::vector<std::string> take_parenthesized_list(sql_tokens& tokens) {
    std::vector<std::string> items;
    while (tokens.accept({"(", ","})) items.push_back(tokens.take());
    tokens.accept({")"});
    return items;
}

// MariaDB prints a default as SQL. MySQL prints a constant without quotes, and marks an expression in `extra`.
void read_column_default(events::column_definition& column, const std::string& text, std::string_view extra, bool is_mariadb) {
    if (is_mariadb && text == "NULL") return;
    const bool is_binary_literal = column.collation.empty() && (text.starts_with("b'") || text.starts_with("0x"));
    const bool is_sql = is_mariadb || is_binary_literal || extra.starts_with("DEFAULT_GENERATED");
    column.default_expression = is_sql ? text : sql_string(text);
    if (!is_sql || is_json_number(text))
        column.default_value = text;
    else if (text.starts_with('\''))
        column.default_value = sql_tokens(text, 0).take();
}

// Without a primary key, the server marks and logs the first unique index that has no nullable column as one.
void read_catalog_columns(connection& database, bool is_mariadb, const table_name& name, events::table_definition& table) {
    enum : std::uint8_t { column_name, column_type, nullable, collation, extra, key, lacks_default, default_text };
    statement query = about_table(database, name,
                                  "SELECT column_name, column_type, is_nullable, collation_name, extra, column_key, "
                                  "IF(column_default IS NULL, 'YES', 'NO'), column_default FROM information_schema.columns");
    for (const auto& row : database.rows(query << " ORDER BY ordinal_position")) {
        if (row[key] == "PRI") table.key.push_back(table.columns.size());
        events::column_definition column{row[column_name], row[column_type]};
        sql_tokens declared(row[column_type], 0);
        if (declared.accept({"ENUM", "SET"}))
            column.labels = take_parenthesized_list(declared);
        else
            column.declared_type = row[column_type].substr(0, row[column_type].find(" /*"));
        column.collation = row[collation];
        column.is_nullable = row[nullable] == "YES";
        column.is_generated = row[extra].starts_with("VIRTUAL") || row[extra].starts_with("STORED");
        if (row[lacks_default] == "NO") read_column_default(column, row[default_text], row[extra], is_mariadb);
        table.columns.push_back(std::move(column));
    }
}

void read_key_order(sql_tokens& tokens, events::table_definition& table) {
    std::vector<std::string> names;
    tokens.accept({"KEY"});
    while (tokens.accept({"(", ","})) {
        names.push_back(tokens.take());
        if (tokens.is({"("})) tokens.skip_past({")"});
        tokens.accept({"DESC"});
    }
    std::ranges::sort(table.key, {}, [&](std::size_t index) { return std::ranges::find(names, table.columns[index].name); });
}

void read_cascading_key(sql_tokens& tokens, events::table_definition& table) {
    events::cascading_key key{.on_update = "RESTRICT", .on_delete = "RESTRICT"};
    tokens.accept({"KEY"});
    key.columns = take_parenthesized_list(tokens);
    tokens.accept({"REFERENCES"});
    const table_name parent = binlog::take_table_name(tokens, table.schema);
    key.schema = parent.database;
    key.table = parent.table;
    key.referenced = take_parenthesized_list(tokens);
    bool changes_rows = false;
    while (tokens.accept({"ON"})) {
        std::string& action = tokens.take() == "UPDATE" ? key.on_update : key.on_delete;
        changes_rows |= tokens.is({"CASCADE", "SET"});
        action = tokens.take();
        if (action == "SET" || action == "NO") action += ' ' + tokens.take();
    }
    if (changes_rows) table.foreign_keys.push_back(std::move(key));
}

// MariaDB's JSON is a text column with CHECK (json_valid(…)).
void read_json_check(sql_tokens& tokens, events::table_definition& table) {
    if (!tokens.accept({"("}) || !tokens.accept({"JSON_VALID"}) || !tokens.accept({"("})) return;
    const auto column = std::ranges::find(table.columns, tokens.take(), &events::column_definition::name);
    if (column != table.columns.end() && tokens.accept({")"}) && tokens.is({")"})) column->declared_type = "json";
}

// MariaDB's information_schema hides constraints from a user who may only read.
void read_constraints(connection& database, const table_name& name, events::table_definition& table) {
    const std::string text = database.rows(database.sql("SHOW CREATE TABLE " + sql_name(name))).at(0).at(1);
    bool is_in_columns = true;
    for (sql_tokens tokens(text, 0); !tokens.at_end();) {
        if (tokens.accept({"CONSTRAINT"}))
            is_in_columns = false;
        else if (tokens.accept({"PRIMARY"}))
            read_key_order(tokens, table);
        else if (tokens.accept({"FOREIGN"}))
            read_cascading_key(tokens, table);
        else if (is_in_columns && tokens.accept({"CHECK"}))
            read_json_check(tokens, table);
        else
            tokens.take();
    }
}

}  // namespace

statement about_table(connection& database, const table_name& name, std::string_view select) {
    statement query = database.sql(select);
    query << " WHERE table_schema = " << value{type::text, name.database} << " AND table_name = " << value{type::text, name.table};
    return query;
}

std::string sql_name(const table_name& name) { return mariadb_dialect().quote(name.database) + '.' + mariadb_dialect().quote(name.table); }

std::string sql_string(std::string_view text) {
    std::string literal = "'";
    for (const char character : text) literal.append(character == '\'' || character == '\\' ? 2 : 1, character);
    return literal + '\'';
}

std::optional<catalog_table> read_catalog(connection& database, bool is_mariadb, const table_name& name) {
    const text_rows found = database.rows(about_table(database, name, "SELECT table_type, engine FROM information_schema.tables"));
    if (found.empty()) return {};
    catalog_table table{{name.database, name.table}, found[0].at(0), found[0].at(1)};
    if (!table.can_be_captured()) return table;
    table.definition.has_full_old_rows = true;
    read_catalog_columns(database, is_mariadb, name, table.definition);
    try {
        read_constraints(database, name, table.definition);
    } catch (const sql_error& error) {
        if (error.number != ER_NO_SUCH_TABLE) throw;
        return {};
    }
    return table;
}

}  // namespace mqb::sqlx::mysql
