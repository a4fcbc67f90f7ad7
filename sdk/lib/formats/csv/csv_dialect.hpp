// Csv dialect: the bytes that carry CSV syntax, and what the first record is for.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "csv_type.hpp"

namespace mqb::formats {

struct csv_dialect {
    std::optional<char> separator = ',';  // none: guessed from the first record
    std::optional<char> quote = '"';      // none: quotes are ordinary characters
    char delimiter = '\n';
    bool header = true;
    std::vector<std::string> columns;       // instead of the names in the header
    std::map<std::string, csv_type> types;  // of columns of a file that is read; the others are texts
    bool any_line_end = false;              // with the delimiter CR: LF also ends a row
    bool trim = false;
    bool drop_empty = false;
    bool refuse_mismatch = false;  // a row with another number of fields is an error
    char decimal_mark = '.';
    std::vector<std::string> null_values;
    bool escape_formulas = false;
    bool keep_all_rows = true;    // false: rows of separators and repeated headers are skipped, so a writer quotes such rows
    std::string comment;          // the start of a line that is skipped; empty: none is
    bool has_directives = false;  // lines that start with `#` are skipped too
};

// What separators may be when they are guessed, in order of preference.
inline constexpr std::string_view guessed_separators = ",;\t|";

// The byte that a configured text means: one ASCII character, a name, or hex; nothing when it means none.
std::optional<char> csv_byte(std::string_view text) noexcept;

// Why this dialect cannot be read, or written, or nothing.
std::optional<std::string> why_unreadable(const csv_dialect& dialect);
std::optional<std::string> why_unwritable(const csv_dialect& dialect);

// The separator that occurs most often outside quotes in this record; `,` when none does.
char guess_separator(std::string_view first_record, std::optional<char> quote) noexcept;

}  // namespace mqb::formats
