#include "csv_directive.hpp"

#include <ranges>

#include <mqb/base/byte_order_mark.hpp>

#include "csv_dialect.hpp"
#include "csv_header.hpp"

namespace mqb::formats {
namespace {

constexpr std::string_view w3c_directive = "#Fields:", zeek_directive = "#fields\t";
static_assert(w3c_directive.size() == zeek_directive.size());

constexpr std::size_t max_directive_bytes = 1 << 20;

std::string_view without_spaces_around(std::string_view text) noexcept {
    constexpr std::string_view spaces = " \t\r\n";
    const std::size_t first = text.find_first_not_of(spaces);
    return first == std::string_view::npos ? std::string_view() : text.substr(first, text.find_last_not_of(spaces) + 1 - first);
}

std::string_view name_list(std::string_view directive) noexcept { return without_spaces_around(directive.substr(w3c_directive.size())); }

}  // namespace

std::optional<char> declared_separator(std::string_view line) noexcept {
    if (line.size() == 7 && line.front() == '"' && line.back() == '"') line = line.substr(1, 5);
    if (line.size() != 5 || !(line.starts_with("sep=") || line.starts_with("SEP=") || line.starts_with("Sep="))) return std::nullopt;
    return csv_byte(line.substr(4));
}

bool is_type_directive(std::string_view line) noexcept {
    constexpr std::string_view start = "#TYPE ";
    return line.starts_with(start) && line.find('.') < line.find_first_of(" ,;\t", start.size());
}

bool is_fields_directive(std::string_view line) noexcept { return line.starts_with(w3c_directive) || line.starts_with(zeek_directive); }

char separator_of_log(std::string_view directive, std::string_view first_row) noexcept {
    const std::string_view names = name_list(directive);
    if (directive.starts_with(zeek_directive) || names.contains('\t')) return '\t';
    if (names.contains(',')) return ',';
    return first_row.contains('\t') ? '\t' : ' ';
}

std::vector<std::string> fields_of_directive(std::string_view directive, char separator) {
    const std::string_view list = name_list(directive);
    std::vector<std::string> names;
    for (const auto part : std::views::split(list, list.contains(separator) ? separator : ' '))
        if (const std::string_view name = without_spaces_around(std::string_view(part)); !name.empty()) names.emplace_back(name);
    make_unique(names);
    return names;
}

void directive_finder::append(std::string_view text) {
    for (;;) {
        const std::size_t end = text.find(line_end_);
        line_ += text.substr(0, std::min(end, max_directive_bytes - line_.size()));
        if (end == std::string_view::npos) return;
        const std::string_view line = base::without_byte_order_mark(std::string_view(line_).substr(line_.starts_with('\n') ? 1 : 0));
        if (is_fields_directive(line)) last_ = line;
        line_.clear();
        text.remove_prefix(end + 1);
    }
}

}  // namespace mqb::formats
