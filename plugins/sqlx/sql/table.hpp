// The names and definitions of tables.
#pragma once

#include "value.hpp"

namespace mqb::sqlx {

// The functions that take a table as text accept NAME, SCHEMA.NAME and the result of text(), which can express any name.
struct table_id {
    std::string schema, name;  // no schema: the connection's default

    static table_id parse(std::string_view text);
    // With each part in double quotes. Such a name is never folded to lower case.
    std::string text() const;
    bool operator==(const table_id&) const = default;
};

struct foreign_key {
    std::string name;
    table_id parent;
    std::string on_update, on_delete;  // NO ACTION, RESTRICT, CASCADE, SET NULL or SET DEFAULT
    bool is_deferrable = false;
    std::vector<std::string> columns = {}, parent_columns = {};

    bool changes_children() const { return has_any_part(on_update + on_delete, {"CASCADE", "SET NULL"}); }
};

// How a PostgreSQL session reads `money`, which is stored in the smallest unit of its locale's currency.
struct money_format {
    int scale = 2;
    bool has_comma = false;  // a point is taken for a thousands separator

    // Otherwise the locale C would change the amounts.
    bool has_cents() const noexcept { return scale == 2; }
    bool operator==(const money_format&) const = default;
};

struct table_description {
    std::string sql_name;  // quoted where necessary
    std::vector<column> columns;
    std::vector<std::vector<std::string>> unique_keys;
    std::vector<std::string> primary_key;
    table_id location = {};    // as the catalog spells it; SQLite has no schema
    std::string version = {};  // changes with the names and types of the columns
    money_format money = {};

    // Prefers the exact name to one that differs in case.
    const column* find(std::string_view name) const noexcept;
    bool operator==(const table_description&) const = default;
};

// Letters, digits and underscores, with at most one dot between schema and table.
bool is_table_name(std::string_view name) noexcept;
// A valid table name for any text. A text that needs changes gets a hash, so that two of them do not share a table.
std::string derived_table_name(std::string_view text);
// Encloses the name in `mark`, which it doubles within the name.
std::string delimited_name(std::string_view name, char mark);
std::string delimited_name(const table_id& table, char mark);

}  // namespace mqb::sqlx
