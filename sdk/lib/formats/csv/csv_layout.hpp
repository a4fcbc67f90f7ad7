// Finds the line ends, the separator and the header of a CSV file, by the rules in docs/components/formats.md.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "csv_dialect.hpp"

namespace mqb::formats {

// Detection never reads more than this.
inline constexpr std::size_t layout_window = 1 << 20;

// What the configuration leaves to detection.
struct csv_detection {
    bool line_ends = false;
    bool separator = false;  // the dialect's separator is only the default
    // Acknowledged rows are deleted from the file, so a layout that depends on them is a problem.
    bool header_only = false;
    std::optional<std::uint64_t> skip_rows;  // unset: detect
};

// A layout that is known before the end of the text does not change when the file grows, so a restart arrives at the same one.
struct csv_layout {
    bool is_known = false;     // until then, no row can be read
    std::size_t preamble = 0;  // while it is not known: the first bytes, in which no row can be
    bool holds_lines = false;  // while it is not known: lines after those may be rows

    char separator = ',';
    bool cr_line_ends = false;
    std::size_t skip = 0;             // the bytes before the header, or up to the end of `directive`
    std::vector<std::string> titles;  // the lines above the header
    std::string directive;            // the `#Fields` line that replaces the header
    std::string problem;              // not empty: the file has two readings, so no row may be delivered
    std::string info, warning;
};

// text: the start of the file as UTF-8, without a byte order mark. at_end: nothing follows it.
csv_layout detect_layout(std::string_view text, bool at_end, const csv_dialect& dialect, const csv_detection& detect);

// The dialect for reading a file with this layout.
csv_dialect with_layout(csv_dialect dialect, const csv_layout& layout);

}  // namespace mqb::formats
