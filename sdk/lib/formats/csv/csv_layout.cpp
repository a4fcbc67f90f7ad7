#include "csv_layout.hpp"

#include <algorithm>

#include <mqb/sdk/text.hpp>

#include "csv_directive.hpp"
#include "csv_lines.hpp"
#include "csv_shape.hpp"
#include "csv_titles.hpp"

namespace mqb::formats {
namespace {

void use_cr_line_ends(csv_dialect& dialect) {
    dialect.delimiter = '\r';
    dialect.any_line_end = true;
}

std::string separator_name(char separator) { return separator == '\t' ? "tab" : sdk::join('"', separator, '"'); }

// Applies the rules as if the text were complete. The result is known unless they have asked for a line that is still to come.
class layout_detector {
public:
    layout_detector(std::string_view text, bool at_end, const csv_dialect& dialect, const csv_detection& detect)
        : text_(text.substr(0, layout_window)), at_end_(at_end && text.size() <= layout_window),
          is_complete_(at_end || text.size() >= layout_window), dialect_(dialect), detect_(detect),
          lines_(text_, at_end_, is_complete_, dialect_) {
        layout_.separator = dialect.separator.value_or(',');
        candidates_ = layout_.separator;
        if (!detect.separator && dialect.separator) return;
        for (const char other : guessed_separators)
            if (other != layout_.separator && other != dialect.quote && other != dialect.delimiter) candidates_ += other;
    }

    csv_layout run() {
        const bool has_start = find_line_ends() && skip_configured_lines();
        if (has_start && !find_directive()) find_header();
        layout_.is_known = is_complete_ || (has_start && !lines_.needs_more());
        layout_.holds_lines = lines_.size() > 1;
        return layout_;
    }

private:
    struct separator_choice {
        char separator;
        std::string alternatives{};  // not empty: these fit equally well
    };

    void add_info(const std::string& text) { layout_.info += layout_.info.empty() ? text : "; " + text; }

    bool find_line_ends() {
        if (!detect_.line_ends) return true;
        csv_dialect either = dialect_;
        use_cr_line_ends(either);
        if (!dialect_.comment.empty() && text_.starts_with(dialect_.comment)) either.quote.reset();
        const std::optional<std::size_t> end = csv_row_end(candidates_, either).find(text_);
        if (!end || text_[*end] == '\n') return end || is_complete_;
        if (*end + 1 == text_.size()) return is_complete_;
        layout_.cr_line_ends = text_[*end + 1] != '\n';
        if (layout_.cr_line_ends) use_cr_line_ends(dialect_);
        return true;
    }

    bool skip_configured_lines() {
        for (std::uint64_t left = detect_.skip_rows.value_or(0); left > 0; --left) {
            const std::size_t end = text_.find(dialect_.delimiter, layout_.skip);
            if (end == std::string_view::npos) {
                if (at_end_) layout_.skip = text_.size();
                layout_.warning = at_end_ ? "the file has fewer lines than `csv.skip_rows`, so no row is read"
                                          : sdk::join("`csv.skip_rows` skips only lines within the first MiB; ", left, " were not skipped");
                return false;
            }
            if (dialect_.header) add_title(text_.substr(layout_.skip, end - layout_.skip));
            layout_.preamble = layout_.skip = end + 1;
        }
        return true;
    }

    void add_title(std::string_view line) {
        if (line.ends_with('\r')) line.remove_suffix(1);
        const bool is_empty = line.find_first_not_of(candidates_ + ' ') == std::string_view::npos;
        if (!is_empty && layout_.titles.size() < max_title_lines) layout_.titles.emplace_back(line);
    }

    // Looks among the first lines, as long as they start with `#`.
    bool find_directive() {
        if (!dialect_.header) return false;
        std::string_view first_row;
        for (std::size_t at = layout_.skip; first_row.empty();) {
            const std::optional<csv_lines::line> line = lines_.physical_line(at);
            if (!line) break;
            at = line->end;
            if (!line->text.starts_with('#')) {
                first_row = line->text;
                continue;
            }
            if (layout_.directive.empty() && is_fields_directive(line->text)) {
                layout_.directive = line->text;
                layout_.skip = at;
            }
            if (!layout_.directive.empty()) layout_.preamble = at;
        }
        if (layout_.directive.empty()) return false;
        if (candidates_.size() > 1) layout_.separator = separator_of_log(layout_.directive, first_row);
        layout_.info = "the columns are those of the `#Fields` directives";
        return true;
    }

    void find_header() {
        lines_.start_at(layout_.skip, candidates_);
        if (!detect_.skip_rows && lines_.has(0)) take_separator_line();
        if (!detect_.skip_rows && lines_.has(0) && is_type_directive(lines_[0].text)) skip_directive();
        if (!lines_.has(0)) {
            if (!dialect_.comment.empty() && at_end_) layout_.skip = text_.size();
            return;
        }
        layout_.preamble = dialect_.header ? lines_[0].end : layout_.skip;
        separator_choice choice = choose_separator(0);
        const bool may_have_titles = dialect_.header && !detect_.skip_rows && dialect_.columns.size() != 1;
        skip_to_first_line(choice.separator, may_have_titles);
        const header_choice header = may_have_titles ? choose_header(lines_, choice.separator, candidates_, dialect_) : header_choice{};
        if (header.what == header_choice::verdict::after_titles && can_skip_titles(header)) {
            skip_titles(header.index);
            choice = choose_separator(header.index);
        } else if (header.what != header_choice::verdict::first_line) {
            refuse_header(header, choice.separator);
        }
        use_separator(choice);
    }

    void take_separator_line() {
        const std::optional<char> declared = declared_separator(lines_[0].text);
        if (!declared || declared == dialect_.quote) return;
        if (candidates_.size() > 1) candidates_ = *declared;
        skip_directive();
    }

    void skip_directive() {
        layout_.titles.emplace_back(lines_[0].text);
        layout_.preamble = layout_.skip = lines_[0].end;
        lines_.start_at(layout_.skip, candidates_);
    }

    // The reader skips empty lines itself. A row of separators above a line of names is an empty row of a spreadsheet, and no header.
    void skip_to_first_line(char separator, bool may_have_titles) {
        const csv_shape first = shape(0, separator);
        const bool is_below_empty_rows = may_have_titles && first.filled > 1 && !first.starts_with_number;
        if (is_below_empty_rows || (dialect_.header && !dialect_.comment.empty())) layout_.skip = lines_[0].begin;
    }

    csv_shape shape(std::size_t index, char separator) const { return shape_of(lines_[index].text, separator, candidates_, dialect_); }

    // The separator is the candidate that splits the header into as many cells as the first row has.
    separator_choice choose_separator(std::size_t header) {
        const char usual = candidates_.front();
        if (candidates_.size() == 1) return {usual};
        if (!dialect_.separator) return {guess_separator(lines_[header].text, dialect_.quote)};
        std::string in_header;
        for (const char candidate : candidates_)
            if (shape(header, candidate).width > 1) in_header += candidate;
        const bool has_usual = in_header.contains(usual);
        if (in_header.empty() || dialect_.columns.size() == 1 || (has_usual && (in_header.size() == 1 || usual == '\t'))) return {usual};

        const bool has_row = dialect_.header && !detect_.header_only && lines_.has(header + 1);
        std::string fitting;
        for (const char candidate : in_header) {
            const csv_shape names = shape(header, candidate);
            const bool loses_to_usual = fitting.starts_with(usual) && names.width < shape(header, usual).width;
            const bool fits =
                dialect_.header ? !has_row || shape(header + 1, candidate).fits(names) : names.width == dialect_.columns.size();
            if (fits && !loses_to_usual && !names.has_stray_quotes) fitting += candidate;
        }
        if (fitting.size() == 1) return {fitting.front()};
        if (!fitting.empty()) return {fitting.front(), has_row || !dialect_.header || detect_.header_only ? fitting : ""};
        if (!has_row) return {usual};

        // The first row fits no candidate.
        if (in_header.size() > 1) return {in_header.front(), in_header};
        if (shape(header + 1, in_header.front()).width > 1) return {in_header.front()};
        return {usual, in_header == "|" ? "" : in_header + usual};
    }

    void use_separator(const separator_choice& choice) {
        layout_.separator = choice.separator;
        if (layout_.problem.empty() && !choice.alternatives.empty()) {
            std::string names;
            for (const char one : choice.alternatives) names += (names.empty() ? "" : " or ") + separator_name(one);
            layout_.problem = sdk::join("the CSV separator can be ", names,
                                        ". Set `csv.separator`, and `csv.skip_rows` if lines above the header are to be skipped");
        }
        if (candidates_.size() > 1 && choice.separator != candidates_.front())
            add_info(sdk::join("detected the CSV separator ", separator_name(choice.separator), " (set `csv.separator` to override)"));
    }

    bool can_skip_titles(const header_choice& header) const {
        return !detect_.header_only && (header.separator != '|' || candidates_.size() == 1);
    }

    void skip_titles(std::size_t header) {
        for (std::size_t index = 0; index < header; ++index) layout_.titles.emplace_back(lines_[index].text);
        layout_.skip = lines_[header].begin;
        const std::size_t count = lines_.count_above(layout_.skip);
        const std::string skipped = sdk::join("skipped ", count, " line(s) above the CSV header");
        if (std::ranges::all_of(layout_.titles, [](const std::string& title) { return title.starts_with('#'); }))
            add_info(skipped + " (set `csv.skip_rows` to override)");
        else
            layout_.warning =
                sdk::join(skipped, ". Set `csv.skip_rows: ", count, "` to confirm this, or `csv.skip_rows: 0` to keep line 1");
    }

    // The advice for reading a file of one column whose values contain the separator.
    std::string keep_one_column(std::size_t row, char separator) const {
        if (shape(0, separator).width > 1 || shape(row, separator).width == 1) return {};
        for (const char other : std::string_view("\t|;,"))
            if (!lines_[0].text.contains(other) && !lines_[row].text.contains(other))
                return sdk::join(" and `csv.separator: ", separator_name(other), "`");
        return " and a `csv.separator` that the file does not contain";
    }

    void refuse_header(const header_choice& header, char separator) {
        const std::size_t first = lines_.count_above(lines_[0].begin), second = lines_.count_above(lines_[header.index].begin);
        layout_.problem = sdk::join("the CSV header can be line ", first + 1, " or line ", second + 1, ". Set `csv.skip_rows: ", first, "`",
                                    keep_one_column(header.index, separator), " for the first, or `csv.skip_rows: ", second,
                                    "` for the second; `csv.separator` and `csv.comment` can also decide it");
    }

    std::string_view text_;
    bool at_end_;
    bool is_complete_;  // no more text will be examined
    csv_dialect dialect_;
    const csv_detection& detect_;
    csv_lines lines_;
    std::string candidates_;  // the possible separators; the default is first
    csv_layout layout_;
};

}  // namespace

csv_layout detect_layout(std::string_view text, bool at_end, const csv_dialect& dialect, const csv_detection& detect) {
    return layout_detector(text, at_end, dialect, detect).run();
}

csv_dialect with_layout(csv_dialect dialect, const csv_layout& layout) {
    dialect.separator = layout.separator;
    if (layout.cr_line_ends) use_cr_line_ends(dialect);
    if (layout.directive.empty()) return dialect;
    dialect.header = false;
    dialect.has_directives = true;
    if (layout.separator == '\t') dialect.quote.reset();  // CloudFront and Zeek escape a tab, and write a quote as it is
    if (dialect.columns.empty()) dialect.columns = fields_of_directive(layout.directive, layout.separator);
    return dialect;
}

}  // namespace mqb::formats
