#include "csv_header.hpp"

#include <algorithm>
#include <ranges>
#include <unordered_map>
#include <unordered_set>
#include <utility>

#include "formats/json/json_string.hpp"

namespace mqb::formats {
namespace {

bool is_line_with_all_quotes(std::string_view quoted, std::string_view bare, char separator, char quote) {
    if (!quoted.starts_with(quote) || bare.contains(quote) || !bare.contains(separator)) return false;
    const auto take = [&quoted](char byte) {
        if (!quoted.starts_with(byte)) return false;
        quoted.remove_prefix(1);
        return true;
    };
    const auto take_quoted = [&](char byte) { return byte == separator ? take(quote) && take(byte) && take(quote) : take(byte); };
    return take(quote) && std::ranges::all_of(bare, take_quoted) && take(quote) && quoted.empty();
}

}  // namespace

std::vector<std::string> csv_fields(std::string_view row, const csv_dialect& dialect) {
    std::vector<std::string> fields;
    std::size_t at = 0;
    const auto is_trimmed = [&](char byte) { return dialect.trim && (byte == ' ' || byte == '\t') && byte != dialect.separator; };
    for (;;) {
        std::string field;
        while (at < row.size() && is_trimmed(row[at])) ++at;
        if (at < row.size() && row[at] == dialect.quote) {
            for (++at; at < row.size(); ++at) {
                if (row[at] == dialect.quote && (++at == row.size() || row[at] != dialect.quote)) break;
                field.push_back(row[at]);
            }
        }
        const std::size_t quoted = field.size();
        while (at < row.size() && row[at] != dialect.separator) field.push_back(row[at++]);
        while (field.size() > quoted && is_trimmed(field.back())) field.pop_back();
        fields.push_back(std::move(field));
        if (at >= row.size()) return fields;
        ++at;
    }
}

bool repeats_header(std::string_view row, std::string_view header, const csv_dialect& dialect) {
    if (row.size() == header.size() || !dialect.quote || !dialect.separator) return !header.empty() && row == header;
    return row.size() > header.size() ? is_line_with_all_quotes(row, header, *dialect.separator, *dialect.quote)
                                      : is_line_with_all_quotes(header, row, *dialect.separator, *dialect.quote);
}

bool reorders_header(std::string_view row, std::string_view header, char separator) {
    if (row.size() != header.size() || row == header || !header.contains(row.substr(0, row.find(separator)))) return false;
    const auto sorted_cells = [separator](std::string_view line) {
        std::vector<std::string_view> cells;
        for (const auto cell : std::views::split(line, separator)) cells.emplace_back(cell);
        std::ranges::sort(cells);
        return cells;
    };
    const std::vector<std::string_view> names = sorted_cells(header);
    return !names.front().empty() && names.front() != R"("")" && names == sorted_cells(row);
}

bool make_unique(std::vector<std::string>& names) {
    std::unordered_set<std::string> taken(names.begin(), names.end());
    std::unordered_map<std::string, std::size_t> last_suffix;
    bool repeated = false;
    for (std::string& name : names) {
        const auto [known, is_first] = last_suffix.try_emplace(name, 1);
        if (is_first) continue;
        repeated = true;
        std::string other;
        while (!taken.insert(other = name + '_' + std::to_string(++known->second)).second) {}
        name = std::move(other);
    }
    return repeated;
}

csv_keys::csv_keys(const csv_dialect& dialect, const std::vector<bool>& dropped) {
    csv_type before = csv_type::text;
    bool is_first = true;
    for (const std::string& column : dialect.columns) {
        if (pieces_.size() < dropped.size() && dropped[pieces_.size()]) {
            pieces_.push_back({text_.size(), 0, csv_type::dropped});
            text_.append(chunk_padding, '\0');
            continue;
        }
        const auto typed = dialect.types.find(column);
        const csv_type type = typed == dialect.types.end() ? csv_type::text : typed->second;
        std::string inside(column.size() * longest_escape + chunk_padding, '\0');
        inside.resize(static_cast<std::size_t>(put_json_text(inside.data(), column) - inside.data()));

        const std::size_t offset = text_.size();
        text_.append(std::exchange(is_first, false) ? "{\"" : before == csv_type::text ? "\",\"" : ",\"").append(inside);
        text_.append(type == csv_type::text ? "\":\"" : "\":");
        pieces_.push_back({offset, text_.size() - offset, type});
        total_ += text_.size() - offset + (type == csv_type::text ? 0 : longest_gain);
        before = type;
        text_.append(chunk_padding, '\0');
    }
    if (before != csv_type::text) end_ = std::string_view("}\0", 1);
    total_ += 2;
}

}  // namespace mqb::formats
