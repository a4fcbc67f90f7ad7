#include "csv_shape.hpp"

#include <utility>

namespace mqb::formats {
namespace {

struct raw_cell {
    std::string_view text;  // with its quotes
    bool has_stray_quotes = false;
};

raw_cell first_cell(std::string_view line, char separator, std::string_view candidates, const csv_dialect& dialect) noexcept {
    raw_cell cell;
    bool is_quoted = false, may_open = true, has_other_separator = false, has_quotes = false;
    std::size_t at = 0;
    for (; at < line.size() && (is_quoted || line[at] != separator); ++at) {
        const char byte = line[at];
        if (byte == dialect.quote && (is_quoted || may_open)) {
            is_quoted = !is_quoted;
            has_quotes = may_open = true;  // a doubled quote opens the field again
        } else if (!is_quoted && !(dialect.trim && byte == ' ')) {
            may_open = candidates.contains(byte);
            has_other_separator = has_other_separator || may_open;
        }
    }
    cell.text = line.substr(0, at);
    cell.has_stray_quotes = has_quotes && has_other_separator;
    return cell;
}

std::string_view unquoted(std::string_view cell, const csv_dialect& dialect) noexcept {
    const bool is_quoted = cell.size() >= 2 && cell.front() == dialect.quote && cell.back() == dialect.quote;
    return is_quoted ? cell.substr(1, cell.size() - 2) : cell;
}

bool starts_like_number(std::string_view cell) noexcept {
    const std::size_t at = cell.find_first_not_of(" +-");
    return at != std::string_view::npos && cell[at] >= '0' && cell[at] <= '9';
}

bool is_label(std::string_view cell) noexcept { return cell.ends_with(':') || cell.ends_with(": "); }

bool is_prose(std::string_view line, const csv_dialect& dialect) noexcept {
    line = line.substr(0, line.find_last_not_of(',') + 1);
    if (dialect.trim || !line.contains(',') || line.front() == ',' || (dialect.quote && line.contains(*dialect.quote))) return false;
    for (std::size_t at = line.find(','); at != std::string_view::npos; at = line.find(',', at + 1))
        if (line[at + 1] != ' ') return false;
    return true;
}

}  // namespace

csv_shape shape_of(std::string_view line, char separator, std::string_view candidates, const csv_dialect& dialect) {
    csv_shape shape;
    shape.is_prose = separator == ',' && is_prose(line, dialect);
    std::size_t empty_in_quotes = 0;
    for (;;) {
        const raw_cell cell = first_cell(line, separator, candidates, dialect);
        const std::string_view text = unquoted(cell.text, dialect);
        const bool is_first = ++shape.width == 1;
        if (!text.empty()) {
            ++shape.filled;
            shape.used = shape.width;
        } else if (!cell.text.empty()) {
            ++empty_in_quotes;
        }
        if (starts_like_number(text)) {
            shape.has_number = true;
            shape.starts_with_number = shape.starts_with_number || is_first;
        }
        if (is_label(text)) shape.is_labelled = is_first;
        shape.has_stray_quotes = shape.has_stray_quotes || cell.has_stray_quotes;
        if (cell.text.size() == line.size()) break;
        line.remove_prefix(cell.text.size() + 1);
    }
    if (empty_in_quotes == 1) ++shape.filled;
    return shape;
}

cell_form take_cell_form(std::optional<std::string_view>& line, const csv_dialect& dialect) noexcept {
    const char separator = dialect.separator.value_or(',');
    const std::string_view rest = std::exchange(line, std::nullopt).value_or("");
    const bool is_quoted = dialect.quote && rest.starts_with(*dialect.quote);
    const std::string_view cell = is_quoted ? first_cell(rest, separator, {}, dialect).text : rest.substr(0, rest.find(separator));
    if (cell.size() < rest.size()) line = rest.substr(cell.size() + 1);
    const std::string_view text = unquoted(cell, dialect);
    if (text.empty()) return cell_form::empty;
    if (is_label(text)) return cell_form::label;
    if (cell.starts_with(' ')) return cell_form::after_space;
    return starts_like_number(text) ? cell_form::number : cell_form::text;
}

}  // namespace mqb::formats
