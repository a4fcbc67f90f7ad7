// Describes one line at the start of a CSV file, split on one separator, for the rules of csv_layout.
#pragma once

#include <optional>
#include <string_view>

#include "csv_dialect.hpp"

namespace mqb::formats {

struct csv_shape {
    std::size_t width = 0;    // the number of cells
    std::size_t used = 0;     // the same without the empty cells at the end
    std::size_t filled = 0;   // the cells that are not empty; a single `""` among them is meant as a name, and counts
    bool has_number = false;  // a cell starts with a digit, perhaps after a sign
    bool starts_with_number = false;
    bool is_labelled = false;       // only the first cell ends with a colon, as in `Account:,12345`
    bool is_prose = false;          // a space follows each comma, and there are no quotes, as in `Export of Mar 1, 2026`
    bool has_stray_quotes = false;  // they enclose the cells of another separator

    // Whether the reader accepts this row below that header.
    bool fits(const csv_shape& header) const noexcept { return !has_stray_quotes && used <= header.width && header.width <= width; }
};

// A quote opens after any of the `candidates`, so that a separator inside quotes never counts.
csv_shape shape_of(std::string_view line, char separator, std::string_view candidates, const csv_dialect& dialect);

enum class cell_form : char { text, number, empty, label, after_space };

// Removes the first cell and its separator from the line, which becomes unset after its last cell.
cell_form take_cell_form(std::optional<std::string_view>& line, const csv_dialect& dialect) noexcept;

}  // namespace mqb::formats
