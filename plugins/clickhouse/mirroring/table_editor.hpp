// Creates and alters mirrored tables and work tables, as far as the options allow.
#pragma once

#include "mirror/marker.hpp"
#include "row_buffer.hpp"

namespace mqb::clickhouse::mirroring {

// It acts for the current message of `item`. Buffers must be empty, and a null `target` does not exist. Errors: those of the server.
struct table_editor {
    server& database;
    const incoming& item;

    // Nothing if only a row can tell the columns.
    std::optional<stored_table> create(const table_name& name) const;
    // Adds and widens columns. Returns whether it has added one.
    bool fit(row_buffer& target, const std::vector<new_column>& wanted) const;
    // False if the table is not as the edit expects, so that only a pass can tell its values.
    bool apply(row_buffer& target, const mirror::column_edit& edit) const;

    // A work table has only the columns that the route writes. They have the target's types, unless a repair may change these.
    stored_table create_work_table(const table_name& name, const stored_table* target) const;
    void fit_work_table(row_buffer& work, const stored_table* target) const;

    void require_key_of(const stored_table& target) const;
    bool may_replace(const stored_table& target) const;
};

}  // namespace mqb::clickhouse::mirroring
