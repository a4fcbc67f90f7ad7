#include "csv_titles.hpp"

#include <map>

#include "csv_shape.hpp"

namespace mqb::formats {
namespace {

constexpr std::size_t max_lines_with_comments = 200;

class header_search {
public:
    header_search(csv_lines& lines, char separator, std::string_view candidates, const csv_dialect& dialect)
        : lines_(lines), separator_(separator), candidates_(candidates), dialect_(dialect), first_(shape(0, separator)),
          starts_with_title_(looks_like_title(0, separator)) {}

    header_choice run() {
        header_choice fallback;
        std::size_t titles = 0;
        for (std::size_t index = 1; index <= max_lines_with_comments; ++index) {
            titles += lines_[index - 1].text.starts_with('#') ? 0 : 1;
            if (titles > max_title_lines || !lines_.has(index)) break;
            for (const char separator : separators_for(index)) {
                if (starts_table(index, separator)) {
                    const verdict what = judge(index, separator);
                    // A pipe is common inside values, so only evident titles above it count.
                    const bool is_ignored = separator == '|' && separator != separator_ && what != verdict::after_titles;
                    if (!is_ignored) return what == verdict::first_line ? fallback : header_choice{what, index, separator};
                }
                if (fallback.what == verdict::first_line && starts_other_rows(index, separator))
                    fallback = {verdict::ambiguous, index, separator};
            }
            if (is_row_of_first_line(index)) break;
        }
        return fallback.what == verdict::first_line ? check_single_column() : fallback;
    }

private:
    using verdict = header_choice::verdict;

    csv_shape shape(std::size_t index, char separator) const {
        const auto [known, is_new] = shapes_.try_emplace({index, separator});
        if (is_new) known->second = shape_of(lines_[index].text, separator, candidates_, dialect_);
        return known->second;
    }
    bool is_comment(std::size_t index) const { return lines_[index].text.starts_with("# "); }
    bool is_phrase(std::size_t index) const { return lines_[index].text.contains(' '); }
    bool is_prose(std::size_t index, char separator) const { return shape(index, separator).is_prose; }
    bool is_set_apart(std::size_t index) const { return lines_[index].follows_gap || is_comment(index - 1); }
    bool starts_in_lower_case() const { return lines_[0].text.front() >= 'a' && lines_[0].text.front() <= 'z'; }
    bool fits_first_line(std::size_t index) const { return shape(index, separator_).fits(first_); }

    // One cell, a sentence, a comment, or a label with its value.
    bool looks_like_title(std::size_t index, char separator) const {
        const csv_shape line = shape(index, separator);
        const bool is_one_cell = line.named <= 1 || (line.filled == 1 && line.width > 2);
        const bool is_name_and_number = line.used == 2 && line.filled == 2 && line.has_number && !line.starts_with_number;
        return is_one_cell || line.is_labelled || is_name_and_number || lines_[index].text.starts_with('#') || is_prose(index, separator);
    }

    // A row that fits a first line of several cells is not split in another way.
    std::string_view separators_for(std::size_t index) const {
        return first_.width > 1 && fits_first_line(index) ? std::string_view(&separator_, 1) : candidates_;
    }

    // Whether the row below has a number, although this line has none.
    bool is_above_number(std::size_t index, char separator) {
        return !shape(index, separator).has_number && lines_.has(index + 1) && shape(index + 1, separator).has_number;
    }

    // A table starts with more names than any line above it has, and its first row fits them.
    bool starts_table(std::size_t index, char separator) {
        const csv_shape header = shape(index, separator);
        if (header.filled < 2 || header.starts_with_number || header.has_stray_quotes) return false;
        const bool has_gap = lines_[index].follows_gap;
        for (std::size_t above = 0; above < index; ++above) {
            const csv_shape title = shape(above, separator);
            const bool is_sentence = is_prose(above, separator) && !is_prose(index, separator) && (above == 0 || is_comment(above));
            const bool is_one_text =
                is_sentence || (has_gap && looks_like_title(above, separator)) || (is_comment(above) && title.width != header.width);
            if (!is_one_text && title.named >= header.named) return false;
        }
        if (looks_like_title(index, separator)) {
            const bool has_spaces_after_commas = has_gap && is_prose(index, separator) && is_above_number(index, separator);
            if (!has_spaces_after_commas) return false;
        }
        return !lines_.has(index + 1) || shape(index + 1, separator).fits(header);
    }

    // Whether the lines above a table are titles.
    verdict judge(std::size_t index, char separator) {
        const bool has_numeric_name = shape(index, separator).has_number;
        const bool has_numeric_row = is_above_number(index, separator);
        // The file is also valid with its first line as the header.
        const bool has_other_reading = fits_first_line(index) && (!lines_.has(index + 1) || fits_first_line(index + 1));
        const bool has_gap = is_set_apart(index);
        if (has_other_reading && (starts_in_lower_case() || !starts_with_title_))
            return has_gap || has_numeric_row ? verdict::ambiguous : verdict::first_line;
        if (has_gap) return verdict::after_titles;
        if (has_numeric_name) {
            const bool is_row = !starts_with_title_ || (has_other_reading && first_.used > 1);
            return is_row ? verdict::first_line : verdict::ambiguous;
        }
        const bool is_marked = first_.is_labelled || is_comment(0) || (first_.filled == 1 && first_.width > 2);
        if (is_marked) return verdict::after_titles;
        if (!looks_like_title(0, separator)) return verdict::ambiguous;
        const bool is_title = has_other_reading ? has_numeric_row && are_phrases_above(index)
                                                : is_phrase(0) || has_numeric_row || (index == 1 && !starts_in_lower_case());
        return is_title ? verdict::after_titles : verdict::ambiguous;
    }

    bool are_phrases_above(std::size_t index) const {
        for (std::size_t above = 0; above < index; ++above)
            if (!is_phrase(above)) return false;
        return true;
    }

    // Two even rows below a title, which have no recognizable header and do not belong to the first line.
    bool starts_other_rows(std::size_t index, char separator) {
        if (!starts_with_title_ || (separator == '|' && separator != separator_) || is_column_name(index)) return false;
        const csv_shape row = shape(index, separator);
        if (row.used < 2 || row.has_stray_quotes) return false;
        if (separator == separator_ && fits_first_line(index) && (first_.named > 1 || !lines_[index].follows_gap)) return false;
        return lines_.has(index + 1) && shape(index + 1, separator).width == row.width;
    }

    // Whether the first line is one word that names a column: it is in lower case, or two single words follow it.
    bool is_column_name(std::size_t last) const {
        if (first_.width > 1 || is_phrase(0) || lines_[1].follows_gap) return false;
        if (starts_in_lower_case()) return true;
        const auto is_word = [this](std::size_t index) {
            return !lines_[index].follows_gap && lines_[index].text.find_first_of(" ,;\t") == std::string_view::npos;
        };
        return last >= 2 && is_word(1) && is_word(2);
    }

    // Whether no table can follow any more, so that a growing file need not wait for further lines.
    bool is_row_of_first_line(std::size_t index) const {
        if (first_.width == 1) return is_column_name(index);
        const csv_shape row = shape(index, separator_);
        if (row.fits(first_) && !starts_with_title_) return true;
        return !looks_like_title(index, separator_) && (row.used > 2 || (row.fits(first_) && row.starts_with_number));
    }

    // A table of one column is not wider than its titles.
    header_choice check_single_column() const {
        if (first_.width > 1 || lines_.size() < 2) return {};
        if (!is_comment(0) && !(is_phrase(0) && lines_[1].follows_gap)) return {};
        std::size_t index = 1;
        while (index + 1 < lines_.size() && is_comment(index)) ++index;
        return {verdict::ambiguous, index, separator_};
    }

    csv_lines& lines_;
    const char separator_;
    const std::string_view candidates_;
    const csv_dialect& dialect_;
    mutable std::map<std::pair<std::size_t, char>, csv_shape> shapes_;
    const csv_shape first_;
    const bool starts_with_title_;
};

}  // namespace

header_choice choose_header(csv_lines& lines, char separator, std::string_view candidates, const csv_dialect& dialect) {
    return header_search(lines, separator, candidates, dialect).run();
}

}  // namespace mqb::formats
