// Finds out what a statement in the log does to its transaction and to tables.
#pragma once

#include "event.hpp"
#include "sql_tokens.hpp"
#include "table_map.hpp"

#include <optional>

namespace mqb::sqlx::binlog {

enum class statement_kind : std::uint8_t {
    begin,
    commit,
    rollback,
    savepoint,
    rollback_to,
    xa_end,
    xa_commit,
    xa_rollback,
    definition,
    data
};

// From `altered` to `rows_removed`, a later effect of one ALTER TABLE outranks an earlier one.
enum class effect : std::uint8_t {
    altered,  // the rows are the same, apart from new columns that are NULL
    column_dropped,
    rewritten,
    key_changed,
    partition_removed,
    rows_removed,
    truncated,
    created,
    created_if_missing,
    moved_in,  // an existing table got this name
    dropped,   // or renamed
    written,
    constraints_changed  // in addition to another effect
};

struct column_change {
    std::string name;                         // empty for a dropped column
    std::string former_name = {};             // empty for an added column
    std::optional<std::string> literal = {};  // the default of an added column, if it is an integer or a plain string
};

struct table_effect {
    table_name name;  // no table: the whole database
    effect what;
    std::vector<column_change> columns = {};
    bool has_unknown_values = false;  // existing rows may have changed in a way that `columns` does not describe
    bool is_from_dump = false;        // its session has turned unique_checks off, as dumps do while they are loaded
};

// A statement that is not recognised counts as `data`. If a `data` statement has no effects, it may have written to any table.
struct logged_statement {
    // The text must be UTF-8.
    static logged_statement parse(const query_event& query);

    statement_kind kind = statement_kind::definition;
    std::string name = {};  // of the savepoint or XA transaction, in lower case
    std::vector<table_effect> effects = {};
};

table_name take_table_name(sql_tokens& tokens, const std::string& default_database);

}  // namespace mqb::sqlx::binlog
