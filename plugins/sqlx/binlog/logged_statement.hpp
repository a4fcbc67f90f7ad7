// Finds out what a statement in the log does to its transaction and to tables.
#pragma once

#include "event.hpp"
#include "sql_tokens.hpp"
#include "table_map.hpp"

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
    rows_removed,
    truncated,
    created,
    created_if_missing,
    moved_in,  // an existing table got this name
    dropped,   // or renamed
    written,
    constraints_changed  // in addition to another effect
};

struct table_effect {
    table_name name;  // no table: the whole database
    effect what;
    std::vector<std::string> former_columns = {};  // dropped or renamed
    std::vector<std::string> added_columns = {};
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
