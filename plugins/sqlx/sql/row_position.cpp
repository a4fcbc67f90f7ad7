#include "row_position.hpp"

#include "statement.hpp"

namespace mqb::sqlx {

namespace {

constexpr std::pair<type, std::string_view> position_tags[] = {{type::integer, "int:"},  {type::number, "number:"},
                                                               {type::boolean, "bool:"}, {type::binary, "bytes:"},
                                                               {type::null, "null:"},    {type::text, "text:"}};

std::string encode_cell(value cell) {
    const auto* const tag =
        std::find_if(position_tags, std::end(position_tags) - 1, [&](const auto& one) { return one.first == cell.kind; });
    return std::string(tag->second) + printable(cell);
}

owned_value decode_cell(std::string_view text) {
    for (const auto& [kind, tag] : position_tags) {
        if (!text.starts_with(tag)) continue;
        owned_value cell({kind, text.substr(tag.size())});
        if (kind != type::binary || cell.data.empty() || broker::decode_base64(text.substr(tag.size()), cell.data)) return cell;
    }
    throw sdk::bad_config(broker::quoted(text), " is not a cursor such as int:42 or text:2026-01-31");
}

}  // namespace

std::string encode_position(values cells) {
    if (cells.size() == 1) return encode_cell(cells.front());
    std::string text = "row:";
    for (const value& cell : cells) append_json_string(text += &cell == cells.data() ? '[' : ',', encode_cell(cell));
    return text + ']';
}

std::vector<owned_value> decode_position(std::string_view text) {
    std::vector<owned_value> cells;
    try {
        if (text.starts_with("row:"))
            for (const sdk::json_value& one : sdk::parse_json(text.substr(4)).items) cells.push_back(decode_cell(one.text));
    } catch (const sdk::json_error&) { cells.clear(); }
    if (cells.empty() && !text.empty()) cells.push_back(decode_cell(text));
    return cells;
}

}  // namespace mqb::sqlx
