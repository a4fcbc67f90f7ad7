// Reads the lines that are not rows and describe a table: Excel's `sep=;`, PowerShell's `#TYPE`, `#Fields:` of W3C extended logs, and
// Zeek's `#fields`.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace mqb::formats {

// The separator that a line such as `sep=;` declares.
std::optional<char> declared_separator(std::string_view line) noexcept;

// Whether the line is `#TYPE` and the name of a .NET type.
bool is_type_directive(std::string_view line) noexcept;

bool is_fields_directive(std::string_view line) noexcept;

// The separator of a log's rows. CloudFront separates the names by spaces and the cells by tabs, so the first row counts too.
char separator_of_log(std::string_view directive, std::string_view first_row) noexcept;

// The column names, made unique.
std::vector<std::string> fields_of_directive(std::string_view directive, char separator);

// Finds the last `#Fields` directive in a text that is given in pieces.
class directive_finder {
public:
    explicit directive_finder(char line_end) noexcept : line_end_(line_end) {}

    void append(std::string_view text);
    // Empty if there was none.
    const std::string& last() const noexcept { return last_; }

private:
    char line_end_;
    std::string line_;  // the start of the line that is not complete yet
    std::string last_;
};

}  // namespace mqb::formats
