#include "mariadb_columns.hpp"

#include "sql/scanner.hpp"

namespace mqb::sqlx {

namespace {

// MySQL cannot alter both ends of a key at once, and a crash after dropping the key would lose it.
void require_no_foreign_key(connection& database, const table_description& table, const column& current, const sql_type& wider) {
    statement search = database.sql("SELECT constraint_name, table_name FROM information_schema.key_column_usage WHERE (");
    search << value{type::text, table.location.schema} << ", " << value{type::text, table.location.name} << ", "
           << value{type::text, current.name}
           << ") IN ((table_schema, table_name, column_name), (referenced_table_schema, referenced_table_name, referenced_column_name)) "
              "AND referenced_table_name IS NOT NULL";
    const text_rows keys = database.rows(search);
    if (keys.empty()) return;
    throw sdk::rejected("the column ", broker::quoted(current.name), " of ", table.sql_name, " must become ", wider.sql(),
                        ", but the foreign key ", database.language.quote(keys[0][0]), " of ", database.language.quote(keys[0][1]),
                        " uses it; drop that key, widen the columns at both ends, and add it again");
}

// MODIFY drops all that it does not repeat: the collation, NOT NULL, the default, AUTO_INCREMENT and the comment.
std::string column_attributes(connection& database, const table_description& table, const column& current) {
    database.execute("SET sql_quote_show_create = ON");
    const std::string definition = database.rows(database.sql("SHOW CREATE TABLE ") << table.sql_name).at(0).at(1);
    const std::string start = sdk::join("\n  ", database.language.quote(current.name), ' ', current.declared_type);
    const std::size_t found = definition.find(start);
    if (found == std::string::npos)
        throw sdk::rejected("cannot read the definition of the column ", broker::quoted(current.name), " of ", table.sql_name,
                            "; change it with ALTER TABLE");
    const std::size_t begin = found + start.size();
    std::string attributes = definition.substr(begin, definition.find('\n', begin) - begin);
    if (attributes.ends_with(',')) attributes.pop_back();
    return attributes;
}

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

std::string modifying_ddl(const connection& database, const table_description& table, const column& current, std::string_view definition) {
    return sdk::join("ALTER TABLE ", table.sql_name, " MODIFY ", database.language.quote(current.name), ' ', definition);
}

}  // namespace

std::string mariadb_widening_ddl(connection& database, const table_description& table, const column& current, const sql_type& wider) {
    require_no_foreign_key(database, table, current, wider);
    const sql_type collated = current.collation.empty() ? database.language.with_exact_collation(database, wider) : wider;
    const std::string attributes = attributes_for_type(column_attributes(database, table, current), collated);
    return modifying_ddl(database, table, current, collated.sql() + attributes);
}

std::string mariadb_nullable_ddl(connection& database, const table_description& table, const column& current) {
    constexpr std::string_view constraint = " NOT NULL";
    std::string attributes = column_attributes(database, table, current);
    if (const std::size_t start = attributes.find(constraint); start != std::string::npos)
        attributes.replace(start, constraint.size(), " NULL");
    return modifying_ddl(database, table, current, current.declared_type + attributes);
}

std::string mariadb_numbering_ddl(connection& database, const table_description& table, const column& current) {
    const std::string attributes = column_attributes(database, table, current);
    return modifying_ddl(database, table, current, sdk::join(current.declared_type, " AUTO_INCREMENT", attributes));
}

std::string mariadb_column_comment(connection& database, const table_description& table, const column& current) {
    statement search = database.sql("SELECT column_comment FROM information_schema.columns WHERE table_schema = ");
    search << value{type::text, table.location.schema} << " AND table_name = " << value{type::text, table.location.name}
           << " AND column_name = " << value{type::text, current.name};
    const text_rows comments = database.rows(search);
    return comments.empty() ? "" : comments[0][0];
}

}  // namespace mqb::sqlx
