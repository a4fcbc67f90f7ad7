// A ReplacingMergeTree with a version and a deletion mark, as the server's catalog has it.
#pragma once

#include "server.hpp"
#include "types/new_columns.hpp"

namespace mqb::clickhouse::mirroring {

struct table_name {
    std::string database, name;  // an empty database is the default one

    std::string text() const { return database.empty() ? name : sdk::join(database, '.', name); }
    std::string sql() const { return database.empty() ? quoted_name(name) : sdk::join(quoted_name(database), '.', quoted_name(name)); }
    std::string database_sql() const { return database.empty() ? "currentDatabase()" : quoted_string(database); }
    table_name with_suffix(std::string_view suffix) const { return {database, sdk::join(name, suffix)}; }
};

struct stored_column {
    std::string name, declaration;
    column_type type;
    std::string default_sql = {};

    // For a row of a work table that omits it. Throws rejected.
    void require_constant_default() const;
};

struct stored_table {
    table_name name;
    std::vector<stored_column> columns;  // the writable ones, without the version and the mark
    std::vector<std::string> key;
    std::string version, deletion_mark;
    bool is_created = false;  // by a mirror, which may therefore replace it
    bool is_partitioned = false;

    const stored_column* find(std::string_view column, std::size_t likely_index = 0) const;
    bool has_key(const std::vector<std::string>& names) const { return std::ranges::is_permutation(key, names); }
    bool is_in_key(std::string_view column) const { return std::ranges::count(key, column) != 0; }
    // What follows FROM.
    std::string current_rows() const { return name.sql() + " FINAL"; }
};

// Nothing if it does not exist. Throws rejected if it cannot be a mirror.
std::optional<stored_table> describe_table(server& database, const table_name& name);
// Throws rejected if `columns` lacks a part of the key.
std::string creation_of(const table_name& name, std::vector<new_column> columns, const std::vector<std::string>& key);
void drop_table(server& database, const table_name& name);
bool has_rows(server& database, const stored_table& table);
// Above those in the table, and those that a killed process may still be inserting.
std::uint64_t unused_version(server& database, const stored_table& table);
std::string quoted_names(const std::vector<std::string>& names);

}  // namespace mqb::clickhouse::mirroring
