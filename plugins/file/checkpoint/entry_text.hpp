// The lines of a journal of positions. Each has decimal numbers and percent-encoded names, and ends with a checksum of itself.
//
//   "4 " entry      an entry of the table; the last line of a number counts
//   "5 " number     this entry is erased. The number 0 says instead that the table is complete
//   "6 " mirror     what the sidecar of a single file holds
//
// Lines that begin with 1, 2 or 3 are those of earlier releases.
#pragma once

#include <variant>

#include "progress/progress_table.hpp"

namespace mqb::file {

struct erased_entry {
    std::uint64_t number = 0;
};

// The journal is written first, so after a kill the sidecar can still hold `before`.
struct sidecar_mirror {
    std::uint64_t number = 0;  // of the entry; 0 if there is none
    std::uint64_t position = 0;
    std::uint64_t before = 0;
    bool is_before_earlier = false;  // `before` is an earlier position in the same file
};

using journal_line = std::variant<saved_file, erased_entry, sidecar_mirror>;

// With the line feed.
std::string line_of(const saved_file& file);
std::string line_of(erased_entry erased);
std::string line_of(const sidecar_mirror& mirror);
// Takes a line without its line feed. No value: it is damaged or of another version.
std::optional<journal_line> parse_journal_line(std::string_view line);

// The words of a line before its checksum, or none if that is wrong.
std::vector<std::string_view> checked_words(std::string_view line);

}  // namespace mqb::file
