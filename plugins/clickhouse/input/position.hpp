// A position in a table that is read in the order of cursor value and row hash.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <unordered_set>

namespace mqb::clickhouse {

// The point behind a row. The rows with its cursor value are its group. Those in which that value is null are the first group.
struct row_mark {
    std::optional<std::string> value;         // none: the start of the table, or its first group
    std::optional<std::uint64_t> rows_below;  // the rows with a lower value that are accounted for
    std::uint64_t hash = 0, copies = 0;       // the row is the last of so many identical ones
    std::uint64_t rows = 0, hash_sum = 0;     // of the group, up to here
    std::uint64_t table = 0, columns = 0;     // hashes of the table's UUID and columns; 0: unknown
    bool skips_group = false;                 // set by a user: reading continues with the next value

    bool operator==(const row_mark&) const = default;
    void advance(const std::optional<std::string>& row_value, std::uint64_t row_hash);
    void rewind_group() noexcept;
};

// A mark, and the rows of its group that need no second delivery when the group is read again.
class position {
public:
    // Takes the result of text(), or `int:N`, `uint:N` or `str:TEXT`. Throws std::runtime_error.
    static position parse(const std::string& text);
    std::string text() const;

    const row_mark& mark() const noexcept { return mark_; }
    // False if the position has passed the row of this mark before.
    bool move_to(const row_mark& next);

private:
    row_mark mark_;
    std::unordered_set<std::uint64_t> seen_;  // a bounded subset: a forgotten row becomes a duplicate
};

}  // namespace mqb::clickhouse
