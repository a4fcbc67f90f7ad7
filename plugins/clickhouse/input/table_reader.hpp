// Reads a table page by page, and notices rows that appear behind its position.
#pragma once

#include "table_queries.hpp"

#include <deque>
#include <functional>

namespace mqb::clickhouse {

// Invariants:
// - The position leaves a group only if a query made after the page finds exactly the rows of that group that were passed. Otherwise
//   the group is read again. So no row is lost that was inserted before a row with a higher value.
// - Each row below the group was passed, or is reported by the next census, unless deletions offset it.
// - A page has types only if the descriptions before and after it are equal.
// Threads: one.
class table_reader {
public:
    // Returns the result, or nothing if it exceeds max_response_bytes.
    using query_function = std::function<std::optional<std::string>(const statement&)>;
    struct row {
        std::string_view json;  // valid until the next fetch
        row_mark mark;
    };

    table_reader(sdk::host_ref host, const config& settings, query_function query, position start, bool needs_final);

    // Appends the next rows, and returns whether it has reached the end of the table.
    bool fetch(std::deque<row>& rows, bool drains);
    const row_mark& mark() const noexcept { return position_.mark(); }
    // The types of the rows of the last fetch. Empty without source_types.
    const std::string& notation() const noexcept { return notation_; }

private:
    struct group_state {
        bool has_changed = false, has_last_row = false, is_rewritten = false, is_gone = false;
    };

    std::array<std::uint64_t, 3> query_numbers(const statement& query) const;
    void read_page();
    bool refresh_types();
    group_state inspect_group() const;
    bool verify_position();

    sdk::host_ref host_;
    std::string table_;
    query_function query_;
    table_queries queries_;
    position position_;
    bool has_iso_times_;
    std::string page_, description_, notation_;
    static constexpr std::uint64_t max_page_rows = 16384;
    std::uint64_t page_rows_ = 1024;
    std::chrono::steady_clock::time_point next_census_;
};

}  // namespace mqb::clickhouse
