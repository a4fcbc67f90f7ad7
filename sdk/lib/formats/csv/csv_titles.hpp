// The rules that tell title lines above a table from the header and rows of a file without them.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "csv_lines.hpp"
#include "csv_shape.hpp"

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

// Finds the titles of the later parts of concatenated exports, whose text can differ, as a date does. They are directly above a repeated
// header, and have the same form, cell by cell, as the titles at the start of the file.
class later_titles {
public:
    enum class verdict { row, title, needs_more_text };

    // `dialect` is that of the table.
    later_titles(const std::vector<std::string>& first_titles, csv_dialect dialect);

    // `row` has its line end, and `following` is the text behind it. at_end: nothing follows that.
    verdict judge(std::string_view row, std::string_view following, bool at_end, std::string_view header) const;
    // Whether the line has a word of the first titles, as `April report` has one of `March report`.
    bool shares_word(std::string_view line) const;

private:
    using line_form = std::vector<cell_form>;

    line_form form_of(std::string_view line) const;
    bool has_form(std::string_view line, const line_form& form) const noexcept;
    bool differs_from_rows(const line_form& title, std::string_view header) const;
    verdict judge_following(std::size_t next_title, std::string_view following, bool at_end, std::string_view header) const;

    csv_dialect dialect_;
    std::vector<line_form> forms_;
    std::vector<std::string> words_;
};

}  // namespace mqb::formats
