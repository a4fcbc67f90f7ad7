// Decides whether a record is already written, for outputs that name files or objects by the source positions in them.
//
// A position alone does not identify a record, because a log that is recreated, restored or truncated uses its positions again. A part
// therefore holds a record only if it covers the position and is not older than the record. Times are Unix milliseconds, and a record
// without a time has 0.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

namespace mqb::files {

// The positions of one part, both inclusive.
struct written_range {
    // For a part that was found in a listing. `name` begins with the result of range_text(). No value if it does not.
    static std::optional<written_range> parse(std::string_view name, std::int64_t modified_ms);

    [[nodiscard]] bool holds(std::uint64_t position, std::int64_t created_ms) const noexcept {
        return first <= position && position <= last && created_ms <= newest_ms;
    }

    std::uint64_t first = 0;
    std::uint64_t last = 0;
    std::int64_t newest_ms = 0;  // none of its records was created later
};

inline constexpr std::size_t position_digits = 20;
inline constexpr std::size_t range_text_size = 2 * position_digits + 1;

// Pads with zeros, so that names sort by position.
std::string padded_position(std::uint64_t position);
// FIRST-LAST
std::string range_text(std::uint64_t first, std::uint64_t last);

// The ranges of one source partition, which may overlap and arrive in any order. Threads: one.
//
// Invariants: the spans are disjoint, and a span's time is at least that of each range that was added for its positions.
// Times are exact up to `exact_spans` spans. Beyond that, adjacent spans of similar age are merged, so that a log without gaps needs
// bounded memory. A span never takes the time of lower positions, which may belong to a log that has begun again.
class written_positions {
public:
    static constexpr std::size_t exact_spans = 1024;

    void add(const written_range& range);
    [[nodiscard]] bool holds(std::uint64_t position, std::int64_t created_ms) const;
    // Whether the position is written, but for an older record.
    [[nodiscard]] bool is_reused(std::uint64_t position, std::int64_t created_ms) const;
    [[nodiscard]] bool covers(std::uint64_t position) const { return find(position) != nullptr; }
    [[nodiscard]] std::size_t span_count() const noexcept { return spans_.size(); }

private:
    [[nodiscard]] const written_range* find(std::uint64_t position) const;
    void split_before(std::uint64_t position);
    void coarsen();
    void merge_within(std::int64_t period_ms);

    std::map<std::uint64_t, written_range> spans_;  // by their first position
    std::size_t max_spans_ = exact_spans;
};

}  // namespace mqb::files
