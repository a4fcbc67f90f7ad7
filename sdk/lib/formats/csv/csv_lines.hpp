// Divides the start of a CSV file into lines for the rules of csv_layout, and notes whether they asked for a line that is still to come.
#pragma once

#include <algorithm>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "csv_dialect.hpp"
#include "csv_row_end.hpp"

namespace mqb::formats {

class csv_lines {
public:
    // A quoted field can span several physical lines.
    struct line {
        std::size_t begin = 0, end = 0;  // `end` is behind the line end
        std::string_view text;
        bool follows_gap = false;  // an empty line or a row of separators is directly above it
    };

    // at_end: the text is the whole file. is_complete: no more of the file will be examined. The dialect must outlive this.
    csv_lines(std::string_view text, bool at_end, bool is_complete, const csv_dialect& dialect)
        : text_(text), at_end_(at_end), is_complete_(is_complete), dialect_(dialect) {}

    // Numbers the lines from this offset, with these possible separators.
    void start_at(std::size_t offset, std::string separators) {
        next_ = offset;
        separators_ = std::move(separators);
        lines_.clear();
    }

    // Empty lines and comments have no index.
    bool has(std::size_t index) {
        while (lines_.size() <= index) {
            const bool is_comment = !dialect_.comment.empty() && text_.substr(next_).starts_with(dialect_.comment);
            std::optional<line> found = is_comment ? physical_line(next_) : row_at(next_);
            if (!found) return false;
            next_ = found->end;
            const bool is_rest_of_cr_lf = dialect_.any_line_end && text_[found->begin] == '\n';
            if (is_comment || is_rest_of_cr_lf) continue;
            const bool is_empty = found->text.find_first_not_of(separators_ + " \t\r\n") == std::string_view::npos;
            found->follows_gap = std::exchange(is_after_gap_, is_empty);
            if (!is_empty) lines_.push_back(*found);
        }
        return true;
    }
    const line& operator[](std::size_t index) const { return lines_.at(index); }
    std::size_t size() const noexcept { return lines_.size(); }

    // The line at this offset, in which quotes mean nothing.
    std::optional<line> physical_line(std::size_t offset) {
        return line_until(offset, csv_row_end({}, without_quotes()).find(text_.substr(offset)));
    }
    std::size_t count_above(std::size_t offset) const {
        return static_cast<std::size_t>(std::ranges::count(text_.substr(0, offset), dialect_.delimiter));
    }

    // Whether a line was missing that more text may bring.
    bool needs_more() const noexcept { return needs_more_; }

private:
    csv_dialect without_quotes() const {
        csv_dialect plain;
        plain.quote.reset();
        plain.delimiter = dialect_.delimiter;
        plain.any_line_end = dialect_.any_line_end;
        return plain;
    }

    std::optional<line> row_at(std::size_t offset) {
        return line_until(offset, csv_row_end(separators_, dialect_).find(text_.substr(offset)));
    }

    std::optional<line> line_until(std::size_t offset, std::optional<std::size_t> size) {
        if (!size && (!at_end_ || offset == text_.size())) {
            needs_more_ = needs_more_ || !is_complete_;
            return std::nullopt;
        }
        line found{offset, size ? offset + *size + 1 : text_.size(), text_.substr(offset, size.value_or(std::string_view::npos))};
        if (found.text.ends_with('\r')) found.text.remove_suffix(1);
        return found;
    }

    std::string_view text_;
    bool at_end_, is_complete_;
    const csv_dialect& dialect_;
    std::string separators_;
    std::vector<line> lines_;
    std::size_t next_ = 0;
    bool is_after_gap_ = false, needs_more_ = false;
};

}  // namespace mqb::formats
