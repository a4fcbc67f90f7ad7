#include "csv_layout.hpp"

#include <algorithm>
#include <array>
#include <utility>
#include <vector>

#include <mqb/base/text.hpp>
#include <mqb/sdk/text.hpp>

#include "csv_header.hpp"
#include "csv_row_end.hpp"

namespace mqb::formats {
namespace {

constexpr std::size_t max_titles = 10, max_titles_and_comments = 100;

void use_cr_line_ends(csv_dialect& dialect) {
    dialect.delimiter = '\r';
    dialect.any_line_end = true;
}

std::string separator_name(char separator) { return separator == '\t' ? "tab" : sdk::join('"', separator, '"'); }

bool starts_like_number(std::string_view cell) {
    const std::size_t at = cell.find_first_not_of(" +-");
    return at != std::string_view::npos && cell[at] >= '0' && cell[at] <= '9';
}

// One line, split on one separator.
struct split_line {
    std::size_t width = 0, filled = 0;
    std::size_t used = 0;  // the width without empty cells at the end
    bool has_number = false, starts_with_number = false;
    bool has_plain_number = false;  // unlike `4k` or `2nd`
    bool has_padding = false;       // as prose has after a comma
    bool is_labelled = false;       // as in `Account:,12345`: only the first cell ends with a colon
};

class layout_detector {
public:
    layout_detector(std::string_view text, bool at_end, const csv_dialect& dialect, const csv_detection& detect)
        : text_(text.substr(0, layout_window)), at_end_(at_end && text.size() <= layout_window),
          is_complete_(at_end || text.size() >= layout_window), dialect_(dialect), detect_(detect) {
        layout_.separator = dialect.separator.value_or(',');
        separators_ = layout_.separator;
        if (!detect.separator && dialect.separator) return;
        for (const char other : guessed_separators)
            if (other != layout_.separator && other != dialect.quote && other != dialect.delimiter) separators_ += other;
    }

    csv_layout run() {
        layout_.state = find_line_ends() && skip_configured_lines() && has_line(0) ? examine() : certainty::pending;
        if (is_complete_) layout_.state = certainty::settled;
        if (layout_.skip > 0 && !detect_.skip_rows) {
            const std::string_view skipped = text_.substr(0, layout_.skip);
            const auto count = std::count(skipped.begin(), skipped.end(), dialect_.delimiter);
            const std::string text = sdk::join("skipped ", count, " line(s) above the CSV header");
            if (skips_titles_)
                layout_.warning =
                    sdk::join(text, ". Set `csv.skip_rows: ", count, "` to confirm this, or `csv.skip_rows: 0` to keep line 1");
            else
                add_info(text + " (set `csv.skip_rows` to override)");
        }
        return layout_;
    }

private:
    using certainty = csv_layout::certainty;
    struct line {
        std::size_t begin;
        std::string_view text;
        bool follows_blank;
        bool is_comment() const { return text.starts_with('#'); }
    };

    void add_info(const std::string& text) { layout_.info += layout_.info.empty() ? text : "; " + text; }

    bool find_line_ends() {
        if (!detect_.line_ends) return true;
        csv_dialect either = dialect_;
        use_cr_line_ends(either);
        const std::optional<std::size_t> end = csv_row_end(separators_, either).find(text_);
        if (!end || text_[*end] == '\n') return end || is_complete_;
        if (*end + 1 == text_.size()) return is_complete_;
        layout_.cr_line_ends = text_[*end + 1] != '\n';
        if (layout_.cr_line_ends) use_cr_line_ends(dialect_);
        return true;
    }

    bool skip_configured_lines() {
        for (std::uint64_t left = detect_.skip_rows.value_or(0); left > 0; --left) {
            const std::size_t end = text_.find(dialect_.delimiter, next_);
            if (end == std::string_view::npos) {
                layout_.skip = at_end_ ? text_.size() : next_;
                layout_.warning = at_end_ ? "the file has fewer lines than `csv.skip_rows`, so no row is read"
                                          : sdk::join("`csv.skip_rows` skips only lines within the first MiB; ", left, " were not skipped");
                return false;
            }
            layout_.skip = next_ = end + 1;
        }
        return true;
    }

    // Reads on until non-blank line `index` is complete.
    bool has_line(std::size_t index) {
        const std::string blank = separators_ + " \t\r\n";
        while (lines_.size() <= index && next_ < text_.size()) {
            const std::string_view rest = text_.substr(next_);
            const std::optional<std::size_t> end = csv_row_end(separators_, dialect_).find(rest);
            if (!end && !at_end_) break;
            std::string_view row = rest.substr(0, end.value_or(rest.size()));
            const std::size_t begin = std::exchange(next_, next_ + row.size() + 1);
            if (row.empty() && dialect_.any_line_end && rest.front() == '\n') continue;
            if (row.ends_with('\r')) row.remove_suffix(1);
            const bool is_blank = row.find_first_not_of(blank) == std::string_view::npos;
            if (!is_blank) lines_.push_back({begin, row, after_blank_});
            after_blank_ = is_blank;
        }
        return index < lines_.size();
    }

    split_line split(std::size_t index, char separator) {
        dialect_.separator = separator;
        split_line result;
        for (const std::string& cell : csv_fields(lines_[index].text, dialect_)) {
            if (result.width++ == 0) result.starts_with_number = starts_like_number(cell);
            if (cell.ends_with(':') || cell.ends_with(": ")) result.is_labelled = result.width == 1;
            result.filled += cell.empty() ? 0 : 1;
            if (!cell.empty()) result.used = result.width;
            result.has_number = result.has_number || starts_like_number(cell);
            result.has_plain_number = result.has_plain_number || (starts_like_number(cell) && std::ranges::none_of(cell, base::is_letter));
            result.has_padding = result.has_padding || cell.starts_with(' ');
        }
        return result;
    }

    // Whether the default separator is outside quotes when the line is read with `separator`, and also splits the line itself.
    bool has_default_separator(std::size_t index, char separator) {
        csv_dialect search = dialect_;
        search.delimiter = separators_[0];
        search.any_line_end = false;
        const bool is_unquoted = csv_row_end(std::string_view(&separator, 1), search).find(lines_[index].text).has_value();
        return is_unquoted && split(index, separators_[0]).width > 1;
    }

    // Excel's `sep=;`.
    bool take_separator_line() {
        std::string_view text = lines_[0].text;
        if (text.size() == 7 && text.front() == '"' && text.back() == '"') text = text.substr(1, 5);
        if (text.size() != 5 || !(text.starts_with("sep=") || text.starts_with("SEP=") || text.starts_with("Sep="))) return false;
        if (!csv_byte(text.substr(4)) || text[4] == dialect_.quote) return false;
        if (separators_.size() > 1) separators_ = layout_.separator = text[4];
        layout_.skip = std::min(next_, text_.size());
        lines_.clear();
        return true;
    }

    certainty examine() {
        const bool guesses = !dialect_.separator;
        if (!detect_.skip_rows && take_separator_line() && !has_line(0)) return certainty::pending;
        if (separators_.size() > 1) {
            if (guesses)
                layout_.separator = guess_separator(lines_[0].text, dialect_.quote);
            else if (!choose_separator())
                return certainty::pending;
        }
        if (!dialect_.header || detect_.skip_rows || dialect_.columns.size() == 1) return certainty::settled;
        const split_line first = split(0, layout_.separator);
        if (first.filled > 1 && !first.starts_with_number && text_.find_first_not_of("\r\n", layout_.skip) < lines_[0].begin)
            layout_.skip = lines_[0].begin;  // empty spreadsheet rows
        if (detect_.header_only) return certainty::settled;
        const bool is_name_and_number = first.used == 2 && first.has_plain_number && !first.starts_with_number;
        const bool may_be_title = first.filled <= 1 || lines_[0].is_comment() || first.is_labelled || is_name_and_number;
        if (!may_be_title && has_line(1) && split(1, layout_.separator).width == first.width) return certainty::settled;
        return find_table();
    }

    // False: the first row is needed.
    bool choose_separator() {
        const char usual = layout_.separator;
        const std::size_t usual_width = split(0, usual).width;
        std::string in_header, even;
        for (const char other : separators_.substr(1))
            if (split(0, other).width >= (has_default_separator(0, other) ? usual_width : 2)) in_header += other;
        if (in_header.empty() || dialect_.columns.size() == 1) return true;
        const bool needs_row = dialect_.header && !detect_.header_only;
        if (needs_row && !has_line(1)) return is_complete_;
        for (const char other : in_header) {
            const std::size_t width = split(0, other).width;
            if (needs_row ? split(1, other).width == width : dialect_.header || dialect_.columns.size() == width) even += other;
        }
        if (even.size() == 1 && !has_default_separator(0, even[0])) {
            use_separator(even[0]);
        } else if (usual_width == 1 || !even.empty()) {
            std::string names;
            for (const char other : even.empty() ? in_header : even) names += (names.empty() ? "" : " or ") + separator_name(other);
            layout_.warning = sdk::join("the CSV separator is ambiguous and may be ", names, "; the file is read with ",
                                        separator_name(usual), ". Set `csv.separator`");
        }
        return true;
    }

    void use_separator(char separator) {
        layout_.separator = separator;
        layout_.info = layout_.warning = {};
        if (separator != separators_[0])
            add_info(sdk::join("detected the CSV separator ", separator_name(separator), " (set `csv.separator` to override)"));
    }

    // Whether line `index` can be a header below titles.
    bool follows_titles(std::size_t index, char separator) {
        const split_line header = split(index, separator);
        if (header.filled < 2 || header.starts_with_number || lines_[index].is_comment()) return false;
        if (separator != separators_[0] && has_default_separator(index, separator)) return false;
        for (std::size_t above = 0; above < index; ++above) {
            const split_line title = split(above, separator);
            if (title.is_labelled && title.used < header.used) continue;
            if (title.filled > 1 && !(lines_[above].is_comment() && title.width != header.width) &&
                !(lines_[index].follows_blank && title.width < header.width))
                return false;
        }
        return true;
    }

    bool is_set_apart(std::size_t index) const { return lines_[index].follows_blank || lines_[index - 1].is_comment(); }

    // If the file can be read with line 1 as its header without losing a cell, the signs of a table must outnumber the doubts.
    bool outweighs_first_line(std::size_t index, char separator, std::size_t titles) {
        const split_line first = split(0, layout_.separator);
        if (split(index, layout_.separator).used > first.width) return true;
        if (first.is_labelled && first.used > 1 && lines_[index].follows_blank) return true;
        if (first.used > 1 && !lines_[0].is_comment()) return false;
        const split_line header = split(index, separator);
        const bool contrasts = !header.has_number && has_line(index + 1) && split(index + 1, separator).has_plain_number;
        const bool is_one_word = lines_[0].text.find(' ') == std::string_view::npos;
        const bool has_columns = first.width > 1 && !first.has_padding;
        return std::ranges::count(std::array{contrasts, is_set_apart(index), header.used > 2}, true) >
               std::ranges::count(std::array{is_one_word, has_columns, titles > 1}, true);
    }

    // Values of a one-column file can contain separators too, so even rows alone are not enough.
    bool is_clearly_header(std::size_t index, char separator) {
        const split_line header = split(index, separator);
        const bool contrasts = !header.has_number && has_line(index + 1) && split(index + 1, separator).has_number;
        if (header.has_padding) return contrasts && is_set_apart(index);
        const bool has_prose_title = lines_[0].text.find(' ') != std::string_view::npos && split(0, separator).width == 1;
        return contrasts || is_set_apart(index) || (separator == separators_[0] && has_prose_title && !header.has_number);
    }

    certainty find_table() {
        std::size_t titles = 0;
        for (std::size_t index = 1; has_line(index); ++index) {
            titles += lines_[index - 1].is_comment() ? 0 : 1;
            if (titles > max_titles || index > max_titles_and_comments) return certainty::settled;
            for (const char separator : separators_) {
                if (!follows_titles(index, separator)) continue;
                if (has_line(index + 1)) {
                    if (split(index + 1, separator).width != split(index, separator).width) continue;
                } else if (!is_complete_) {
                    if (is_set_apart(index) || split(index, layout_.separator).width > split(0, layout_.separator).width)
                        return certainty::pending;
                    continue;
                } else if (separator != separators_[0] || !is_set_apart(index)) {
                    continue;
                }
                if (is_clearly_header(index, separator) && outweighs_first_line(index, separator, titles)) {
                    skips_titles_ = titles > 0;
                    layout_.skip = lines_[index].begin;
                    use_separator(separator);
                } else {
                    const std::string_view above = text_.substr(0, lines_[index].begin);
                    const auto count = std::count(above.begin(), above.end(), dialect_.delimiter);
                    layout_.warning = sdk::join("line 1 may not be the CSV header, because line ", count + 1,
                                                " looks like the start of a table. Set `csv.skip_rows: ", count,
                                                "` to read that table, or `csv.skip_rows: 0` to keep line 1");
                }
                return certainty::settled;
            }
        }
        return certainty::provisional;
    }

    std::string_view text_;
    bool at_end_;
    bool is_complete_;  // no more text will be examined
    csv_dialect dialect_;
    const csv_detection& detect_;
    std::string separators_;  // the candidates; the default is first
    std::vector<line> lines_;
    std::size_t next_ = 0;
    bool after_blank_ = false, skips_titles_ = false;
    csv_layout layout_;
};

}  // namespace

csv_layout detect_layout(std::string_view text, bool at_end, const csv_dialect& dialect, const csv_detection& detect) {
    return layout_detector(text, at_end, dialect, detect).run();
}

csv_dialect with_layout(csv_dialect dialect, const csv_layout& layout) {
    dialect.separator = layout.separator;
    if (layout.cr_line_ends) use_cr_line_ends(dialect);
    return dialect;
}

}  // namespace mqb::formats
