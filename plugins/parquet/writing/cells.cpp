#include "writing/cells.hpp"

#include "formats/csv/csv_type.hpp"
#include "writing/misfit.hpp"

#include <charconv>
#include <cmath>

namespace mqb::parquet_format {

namespace {

using formats::csv_type;

// Applies the rules of the option csv.types in place.
std::string_view to_json(std::string& cell, csv_type type, const char* problem) {
    const std::size_t size = cell.size();
    cell.resize(size + formats::longest_gain);
    const char* const end = formats::make_value(cell.data(), cell.data() + size, type);
    if (!end) throw misfit(problem);
    return {cell.c_str(), end};
}

json::node boolean_of(std::string_view text, std::string& buffer) {
    buffer = text;
    return {.text = to_json(buffer, csv_type::boolean, "is not true or false"), .kind = sdk::json_kind::boolean};
}

json::node number_of(std::string_view text, csv_type type, std::string& buffer) {
    buffer = text;
    const std::size_t start = text.find_first_not_of(" +-");
    if (start != std::string_view::npos && text[start] == '.') buffer.insert(start, 1, '0');
    const char* const problem = type == csv_type::integer ? "is not an integer such as 1000" : "is not a number such as 1000.5";
    const std::string_view json = to_json(buffer, type, problem);
    return {.text = json, .kind = sdk::json_kind::number};
}

json::node floating_point_of(std::string_view text, std::string& buffer) {
    double value = 0;
    const bool is_whole_text = std::from_chars(text.begin(), text.end(), value).ptr == text.end();
    if (!is_whole_text || std::isfinite(value)) return number_of(text, csv_type::number, buffer);
    if (std::isnan(value)) return {.text = "NaN", .kind = sdk::json_kind::text};
    return {.text = value > 0 ? "Infinity" : "-Infinity", .kind = sdk::json_kind::text};
}

}  // namespace

json::node convert_cell(const json::node& cell, type_kind kind, std::string& buffer) {
    switch (kind) {
        case type_kind::boolean: return boolean_of(cell.text, buffer);
        case type_kind::signed_integer:
        case type_kind::unsigned_integer: return number_of(cell.text, csv_type::integer, buffer);
        case type_kind::decimal: return number_of(cell.text, csv_type::number, buffer);
        case type_kind::floating: return floating_point_of(cell.text, buffer);
        default: return cell;
    }
}

}  // namespace mqb::parquet_format
