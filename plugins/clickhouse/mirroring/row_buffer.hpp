// Collects the changes of one table for one insert.
#pragma once

#include "incoming.hpp"

#include <set>

namespace mqb::clickhouse::mirroring {

struct encoded_row {
    std::vector<std::string> cells;      // JSON for each column; empty for its default
    std::vector<std::string> old_key;    // likewise, if the row replaces one with another key
    std::vector<std::size_t> unchanged;  // the columns that take their values from the row that it replaces
    bool is_deleted = false;

    // Applied twice, such a change takes the values of whichever row has the old key by then.
    bool moves_unchanged_values() const noexcept { return !unchanged.empty() && !old_key.empty(); }
};

struct completion {
    std::size_t dropped_rows = 0;  // their earlier row is missing
    bool has_moved_values = false;
};

// Invariant: each row gets a higher version than all rows before it. Errors: those of the server.
class row_buffer {
public:
    row_buffer(server& database, stored_table table);

    const stored_table& table() const noexcept { return table_; }
    bool is_empty() const noexcept { return rows_.empty(); }
    // Reads the table's columns again. Requires an empty buffer.
    void refresh();
    // From now on, this field needs no column.
    void ignore(const std::string& field) { ignored_.insert(field); }

    // These throw rejected if the decoded message does not fit the table.
    encoded_row encode(const incoming& item) const;
    encoded_row encode_key(const incoming& item, const sdk::json_value& fields) const;
    // For a work table. Throws rejected if the row omits a column with a computed default.
    void require_repeatable(const encoded_row& row) const;
    // Returns the memory that the row takes.
    std::size_t add(encoded_row row);
    // Unchanged values have an unknown size, so an insert takes only some rows with them.
    bool is_full() const noexcept { return incomplete_rows_ >= 256; }

    // Looks up the unchanged values.
    completion complete();
    // The condition for the table's rows that the next insert replaces or deletes.
    std::string replaced_rows() const;
    // The highest version of the next insert, after complete().
    std::uint64_t last_version();
    void insert();
    void clear() noexcept;

private:
    using cells_by_key = std::map<std::string, std::vector<std::string>>;

    void encode_cell(encoded_row& row, const stored_column& column, const sdk::json_value& value, const types::field* type) const;
    std::size_t index_of(const stored_column& column) const noexcept { return static_cast<std::size_t>(&column - table_.columns.data()); }
    std::string key_of(const std::vector<std::string>& cells) const;
    std::string earlier_key_of(const encoded_row& row) const { return key_of(row.old_key.empty() ? row.cells : row.old_key); }
    std::string key_table(std::span<const std::string> keys) const;
    void fetch(std::span<const std::string> keys, const std::set<std::size_t>& columns, cells_by_key& found);

    server& database_;
    stored_table table_;
    std::set<std::string> ignored_;
    std::vector<encoded_row> rows_;
    std::size_t incomplete_rows_ = 0;
    std::uint64_t next_version_ = 0;  // 0 until an insert needs it
};

}  // namespace mqb::clickhouse::mirroring
