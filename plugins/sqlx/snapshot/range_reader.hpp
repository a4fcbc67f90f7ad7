// Reads the ranges of one table within one read view, a page at a time. Only the server compares keys.
#pragma once

#include "progress.hpp"
#include "read_view.hpp"

namespace mqb::sqlx::snapshots {

// It keeps one row back, in order to know which is the last. Threads: one. Errors: as for connection.
class range_reader {
public:
    // `key` is what key_range::after encodes. Returns whether there is room for more rows.
    using visitor = std::function<bool(values row, values key, bool is_last)>;

    // The view must have locked the table. `view` and `page` must outlive the reader.
    range_reader(read_view& view, const table_query& table, page_limit& page);

    std::vector<std::string> key_names() const;
    std::string key_types() const;
    // Without a key, the table can only be read as a whole.
    bool has_key() const noexcept { return !key_.empty(); }

    // Returns whether the range has ended. If not, the next call must be for the rest of the same range.
    bool read(const key_range& range, const visitor& each);

private:
    bool read_keyed_page(const key_range& range, const stoppable_visitor& each);
    void append_operand(statement& query, const column& target, value cell);
    void append_lower_bound(statement& query, std::span<const owned_value> after);
    std::string reference_to(const column& source) const;
    void hold(values row);
    bool release(const visitor& each, bool is_last) const;

    read_view& view_;
    page_limit& page_;
    const dialect& language_;
    std::vector<column> columns_, key_;
    std::string from_;                  // with a WHERE clause
    std::deque<std::string> operands_;  // of the current statement
    std::vector<std::string> held_data_;
    std::vector<value> held_;  // the row, and then its key
    bool is_holding_ = false;
};

}  // namespace mqb::sqlx::snapshots
