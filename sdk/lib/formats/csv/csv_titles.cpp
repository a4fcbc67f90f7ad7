#include "csv_titles.hpp"

#include <algorithm>
#include <iterator>
#include <map>
#include <ranges>
#include <utility>

#include <mqb/base/byte_order_mark.hpp>

#include "csv_directive.hpp"
#include "csv_header.hpp"

namespace mqb::formats {
namespace {

constexpr std::size_t max_lines_with_comments = 200;

// How far below a later title its header can end.
constexpr std::size_t max_bytes_to_header = 64 << 10;

std::vector<std::string> words_of(std::string_view line) {
    constexpr std::string_view breaks = " \t\r\n\"',;:|";
    std::vector<std::string> words;
    line = base::without_byte_order_mark(line);
    for (std::size_t begin = line.find_first_not_of(breaks); begin != std::string_view::npos;) {
        const std::size_t end = line.find_first_of(breaks, begin);
        words.emplace_back(line.substr(begin, end - begin));
        begin = line.find_first_not_of(breaks, end);
    }
    return words;
}

class header_search {
public:
    header_search(csv_lines& lines, char separator, std::string_view candidates, const csv_dialect& dialect)
        : lines_(lines), separator_(separator), candidates_(candidates), dialect_(dialect), first_(shape(0, separator)),
          may_be_title_(looks_like_title(0, separator) && (!starts_in_lower_case() || is_phrase(0) || first_.width > 2)) {}

    header_choice run() {
        if (!lines_.has(1)) return {};
        if (is_plain_header()) return check_same_width();
        header_choice doubt;
        std::size_t titles = 0;
        for (std::size_t index = 1; index <= max_lines_with_comments; ++index) {
            titles += lines_[index - 1].text.starts_with('#') ? 0 : 1;
            if (titles > max_title_lines || !lines_.has(index)) break;
            for (const char separator : is_row_of_first_line(index) ? std::string_view(&separator_, 1) : candidates_) {
                if (!starts_table(index, separator)) continue;
                const bool is_header = has_names(index, separator);
                const verdict what = is_header ? judge_titles(index, separator) : judge_rows(index, separator);
                // A pipe is common inside values, so only evident titles above it count.
                if (separator == '|' && separator != separator_ && what != verdict::after_titles) continue;
                if (is_header && what != verdict::first_line) return {what, index, separator};
                if (doubt.what == verdict::first_line) doubt = {what, index, separator};
            }
            if (ends_search(index)) break;
        }
        if (doubt.what != verdict::first_line) return doubt;
        return first_.width == 1 ? check_single_column() : check_same_width();
    }

private:
    using verdict = header_choice::verdict;

    csv_shape shape(std::size_t index, char separator) const {
        const auto [known, is_new] = shapes_.try_emplace({index, separator});
        if (is_new) known->second = shape_of(lines_[index].text, separator, candidates_, dialect_);
        return known->second;
    }
    bool is_comment(std::size_t index) const { return lines_[index].text.starts_with("# "); }
    // `#id` can also be a name. In `#,name`, it is nothing else.
    bool may_be_comment(std::size_t index) const {
        const std::string_view text = lines_[index].text;
        return text.size() > 1 && text.front() == '#' && !candidates_.contains(text[1]);
    }
    // Two cells above an empty row, as in `Statement;Created on 1 April`, can start a block of labels and values.
    bool starts_with_pair() const { return first_.filled == 2 && lines_[0].text.front() != separator_ && lines_[1].follows_gap; }
    // Whether the first cell has several words.
    bool is_phrase(std::size_t index) const { return lines_[index].text.find(' ') < lines_[index].text.find_first_of(",;\t"); }
    bool is_set_apart(std::size_t index) const { return lines_[index].follows_gap || is_comment(index - 1); }
    bool starts_in_lower_case() const { return lines_[0].text.front() >= 'a' && lines_[0].text.front() <= 'z'; }
    bool fits_first_line(std::size_t index) const { return shape(index, separator_).fits(first_); }
    bool is_row_of_first_line(std::size_t index) const { return first_.width > 1 && fits_first_line(index); }

    // One cell, a sentence, a comment, or a label with its value. `,count` is the header of an index column and its values.
    bool looks_like_title(std::size_t index, char separator) const {
        const csv_shape line = shape(index, separator);
        const bool is_one_cell = line.width == 1 || (line.filled == 1 && line.used < line.width);
        const bool is_name_and_number = line.used == 2 && line.filled == 2 && line.has_number && !line.starts_with_number;
        return is_one_cell || line.is_prose || is_comment(index) || line.is_labelled || is_name_and_number;
    }

    // Whether the first row confirms the first line. Above an empty row, only the name of an index column may be missing.
    bool is_plain_header() const {
        const bool has_all_names = first_.filled + (lines_[0].text.front() == separator_ ? 1 : 0) == first_.width;
        return !may_be_title_ && !starts_with_pair() && is_row_of_first_line(1) && (has_all_names || !lines_[1].follows_gap);
    }

    // A table starts with more filled cells than any line above it has, and the line below fits it.
    bool starts_table(std::size_t index, char separator) {
        const csv_shape start = shape(index, separator);
        if (start.filled < 2 || start.has_stray_quotes) return false;
        for (std::size_t above = 0; above < index; ++above) {
            const csv_shape title = shape(above, separator);
            const bool is_sentence = title.is_prose && !start.is_prose && (above == 0 || is_comment(above) || !is_row_of_first_line(above));
            const bool is_one_text = is_sentence || (is_comment(above) && title.width != start.width) ||
                                     (lines_[index].follows_gap && looks_like_title(above, separator));
            if (!is_one_text && title.filled >= start.filled) return false;
        }
        return !lines_.has(index + 1) || shape(index + 1, separator).fits(start);
    }

    // Whether the first line of a table can be told from a row and from a further title.
    bool has_names(std::size_t index, char separator) const {
        const csv_shape start = shape(index, separator);
        return !looks_like_title(index, separator) && (is_set_apart(index) ? !start.starts_with_number : !start.has_number);
    }

    // Whether the table is also valid below the first line. A line that ends with two empty cells is padded, and no header.
    bool has_other_reading(std::size_t index) {
        return first_.width < first_.used + 2 && fits_first_line(index) && (!lines_.has(index + 1) || fits_first_line(index + 1));
    }

    // Whether the lines above a table with names are titles.
    verdict judge_titles(std::size_t index, char separator) {
        const bool is_title = may_be_title_ && !starts_in_lower_case();
        const bool has_row = lines_.has(index + 1);
        const bool has_numeric_row = has_row && shape(index + 1, separator).has_number;
        if (!has_other_reading(index)) {
            if (starts_with_pair() && !may_be_title_ && index > 1 && !has_numeric_row) return verdict::ambiguous;
            return is_set_apart(index) || (is_title && (has_row || index == 1)) ? verdict::after_titles : verdict::ambiguous;
        }
        if (starts_with_pair() && first_.width > 2 && is_phrase(0) && index == 1 && has_numeric_row) return verdict::after_titles;
        const auto is_evident_title = [&](std::size_t above) {
            const csv_shape title = shape(above, separator_);
            if (title.is_labelled && title.used == 2 && has_numeric_row) return true;
            if (is_comment(above) || (title.filled == 1 && is_set_apart(index))) return true;
            return is_phrase(above) && (title.filled == 1 || title.is_prose) && (has_numeric_row || is_set_apart(index));
        };
        if (is_title && std::ranges::all_of(std::views::iota(0UZ, index), is_evident_title)) return verdict::after_titles;
        return is_title || is_set_apart(index) || has_numeric_row ? verdict::ambiguous : verdict::first_line;
    }

    // Whether a table without recognizable names belongs to the first line.
    verdict judge_rows(std::size_t index, char separator) {
        if (!lines_.has(index + 1)) return verdict::first_line;
        if (!may_be_title_) {
            const bool is_wider_table = !has_other_reading(index) && !shape(index, separator).starts_with_number;
            return is_wider_table ? verdict::ambiguous : verdict::first_line;
        }
        const bool belongs = separator == separator_ && has_other_reading(index) && (first_.filled > 1 || !lines_[index].follows_gap);
        return belongs ? verdict::first_line : verdict::ambiguous;
    }

    // Whether no table can follow any more, so that a growing file need not wait for further lines.
    bool ends_search(std::size_t index) const {
        if (first_.width == 1) {
            const auto is_word = [this](std::size_t at) {
                return (at == 0 || !lines_[at].follows_gap) && lines_[at].text.find_first_of(" ,;\t") == std::string_view::npos;
            };
            return may_be_title_ ? index == 2 && is_word(0) && is_word(1) && is_word(2) : !lines_[index].follows_gap;
        }
        const csv_shape row = shape(index, separator_);
        if (starts_with_pair()) return row.fits(first_) && row.starts_with_number;
        const bool has_spaces_after_commas = first_.is_prose && row.is_prose && !is_phrase(0);
        if (row.fits(first_) && (!may_be_title_ || has_spaces_after_commas)) return true;
        return !looks_like_title(index, separator_) && (row.used > 2 || (row.fits(first_) && row.starts_with_number));
    }

    // A comment can be as wide as the table, and so can the names of groups of columns, as in `Item,,Price,`. The sign of both is a line
    // without numbers above one with a number. Without that, one word after `#`, as in `#id,name`, is a name.
    header_choice check_same_width() {
        const bool may_name_groups = first_.filled + 2 <= first_.width && fits_first_line(1);
        if (!may_be_comment(0) && !may_name_groups) return {};
        std::size_t index = 1;
        while (index < max_title_lines && lines_.has(index) && may_be_comment(index)) ++index;
        if (!lines_.has(index)) return {};
        const csv_shape names = shape(index, separator_);
        if (names.has_number || names.filled < names.width) return {};
        const bool is_likely_comment = may_be_comment(0) && (is_phrase(0) || is_set_apart(index));
        if (!is_likely_comment && (!lines_.has(index + 1) || !shape(index + 1, separator_).has_number)) return {};
        return {verdict::ambiguous, index, separator_};
    }

    // A table of one column is not wider than its titles.
    header_choice check_single_column() const {
        if (!is_phrase(0) || !(may_be_comment(0) || lines_[1].follows_gap)) return {};
        std::size_t index = 1;
        while (index + 1 < lines_.size() && may_be_comment(index)) ++index;
        return {verdict::ambiguous, index, separator_};
    }

    csv_lines& lines_;
    const char separator_;
    const std::string_view candidates_;
    const csv_dialect& dialect_;
    mutable std::map<std::pair<std::size_t, char>, csv_shape> shapes_;
    const csv_shape first_;
    const bool may_be_title_;  // of the first line; a word in lower case is the name of a column
};

}  // namespace

header_choice choose_header(csv_lines& lines, char separator, std::string_view candidates, const csv_dialect& dialect) {
    return header_search(lines, separator, candidates, dialect).run();
}

later_titles::later_titles(const std::vector<std::string>& first_titles, csv_dialect dialect) : dialect_(std::move(dialect)) {
    for (const std::string& title : first_titles) {
        if (declared_separator(title)) continue;
        forms_.push_back(form_of(title));
        std::ranges::move(words_of(title), std::back_inserter(words_));
    }
}

bool later_titles::shares_word(std::string_view line) const {
    return std::ranges::any_of(words_of(line), [this](const std::string& word) { return std::ranges::contains(words_, word); });
}

later_titles::verdict later_titles::judge(std::string_view row, std::string_view following, bool at_end, std::string_view header) const {
    if (row.ends_with(dialect_.delimiter) || row.ends_with('\n')) row.remove_suffix(1);
    if (row.ends_with('\r')) row.remove_suffix(1);
    row = base::without_byte_order_mark(row);
    for (std::size_t index = 0; index < forms_.size(); ++index) {
        if (!has_form(row, forms_[index]) || !differs_from_rows(forms_[index], header)) continue;
        if (const verdict result = judge_following(index + 1, following, at_end, header); result != verdict::row) return result;
    }
    return verdict::row;
}

later_titles::line_form later_titles::form_of(std::string_view line) const {
    line_form form;
    for (std::optional<std::string_view> rest = line; rest;) form.push_back(take_cell_form(rest, dialect_));
    return form;
}

// Most rows differ in their first or second cell, so the others are not examined.
bool later_titles::has_form(std::string_view line, const line_form& form) const noexcept {
    std::optional<std::string_view> rest = line;
    return std::ranges::all_of(form, [&](cell_form cell) { return rest && take_cell_form(rest, dialect_) == cell; }) && !rest;
}

// If every row could have the form of a title, each would have to wait for the next.
bool later_titles::differs_from_rows(const line_form& title, std::string_view header) const {
    const auto is_usual = [](cell_form cell, cell_form name) {
        return cell == cell_form::text || cell == cell_form::number || cell == name;
    };
    return !std::ranges::equal(title, form_of(header), is_usual);
}

// Whether the remaining titles and then the header follow.
later_titles::verdict later_titles::judge_following(std::size_t next_title, std::string_view following, bool at_end,
                                                    std::string_view header) const {
    const bool is_all = following.size() <= max_bytes_to_header;
    csv_lines lines(following.substr(0, max_bytes_to_header), at_end && is_all, at_end || !is_all, dialect_);
    lines.start_at(0, std::string(1, dialect_.separator.value_or(',')));
    for (std::size_t index = 0; lines.has(index); ++index) {
        const std::string_view line = base::without_byte_order_mark(lines[index].text);
        if (next_title + index == forms_.size()) return repeats_header(line, header, dialect_) ? verdict::title : verdict::row;
        if (!has_form(line, forms_[next_title + index])) return verdict::row;
    }
    return lines.needs_more() ? verdict::needs_more_text : verdict::row;
}

}  // namespace mqb::formats
