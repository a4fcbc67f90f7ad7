// What a message declares about the table that it comes from.
#pragma once

#include "changes/change.hpp"
#include "sql/connection.hpp"
#include "sql/sql_type.hpp"
#include "types/type.hpp"

#include <map>

namespace mqb::sqlx::schema {

// What a catalog says of a column besides its type.
struct column_facts {
    std::string name;
    std::vector<std::string> labels = {};
    std::string default_sql = {};                // not validated
    std::optional<std::string> next_value = {};  // if the source numbers the column; empty if unknown
    bool is_nullable = true;
    bool is_generated = false;
    bool has_zero_dates = false;
};

// An index or a foreign key.
struct column_group {
    std::string name;
    std::vector<std::string> columns;
    bool is_unique = false;
};

// Errors: rejected.
struct source_table {
    std::map<std::string, source_column, std::less<>> columns;
    std::vector<std::string> key;
    std::vector<foreign_key> foreign_keys;          // those whose actions the source does not log
    std::vector<column_facts> facts;                // in the order of the columns; only from `cdc.columns`
    std::vector<column_group> indexes, references;  // only in a report
    changes::origin server = changes::origin::unknown;

    // From the metadata `cdc.columns`.
    static source_table parse(std::string_view json);
    static source_table from_connect_schema(std::span<const changes::column> fields);

    // A column keeps its declaration unless the message's types differ from it, which means that a step has changed the field.
    void apply_types(const types::field& root, const dialect& target);

    const source_column* find(std::string_view name) const;
};

}  // namespace mqb::sqlx::schema
