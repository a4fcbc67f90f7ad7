// The rules that tell title lines above a table from the header and rows of a file without them.
#pragma once

#include <string_view>

#include "csv_lines.hpp"

namespace mqb::formats {

// The most lines that can be above a header. Lines that start with `#` have a limit of their own.
inline constexpr std::size_t max_title_lines = 20;

struct header_choice {
    enum class verdict {
        first_line,
        after_titles,  // the header is line `index`
        ambiguous,     // it is the first line or line `index`
    };
    verdict what = verdict::first_line;
    std::size_t index = 0;
    char separator = 0;  // of the table at `index`
};

// `lines` has a first line, which `separator` divides if it is the header. `candidates` are the separators that a table can have.
header_choice choose_header(csv_lines& lines, char separator, std::string_view candidates, const csv_dialect& dialect);

}  // namespace mqb::formats
