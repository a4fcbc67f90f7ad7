// Detects the line ends, the separator and the title lines of a CSV file from its first bytes.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "csv_dialect.hpp"

namespace mqb::formats {

// Detection never reads more than this.
inline constexpr std::size_t layout_window = 1 << 20;

// What the configuration leaves to detection.
struct csv_detection {
    bool line_ends = false;
    bool separator = false;  // the dialect's separator is only the default
    // Acknowledged rows are deleted from the file, so the result must not depend on them.
    bool header_only = false;
    std::optional<std::uint64_t> skip_rows;  // unset: detect
};

// A settled layout does not change when the file grows, so a restart arrives at the same one.
struct csv_layout {
    enum class certainty {
        pending,      // no row can be read yet
        provisional,  // rows can be read, but later lines may show that they were titles
        settled,
    };
    certainty state = certainty::pending;
    char separator = ',';
    bool cr_line_ends = false;
    std::size_t skip = 0;  // bytes before the header
    std::string info, warning;
};

// text: the start of the file as UTF-8, without a byte order mark. at_end: nothing follows it.
csv_layout detect_layout(std::string_view text, bool at_end, const csv_dialect& dialect, const csv_detection& detect);

// The dialect for reading a file with this layout.
csv_dialect with_layout(csv_dialect dialect, const csv_layout& layout);

}  // namespace mqb::formats
