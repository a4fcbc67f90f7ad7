#include "protobuf_json/json_outline.hpp"

#include "protobuf_json/lenient_syntax.hpp"

namespace mqb::protobuf_json {

namespace {

constexpr const char* malformed_text = "the text is not valid JSON";

bool take_prefix(std::string_view& rest, std::string_view prefix) {
    if (!rest.starts_with(prefix)) return false;
    rest.remove_prefix(prefix.size());
    return true;
}

std::size_t container_size(std::string_view text) {
    constexpr int max_depth = 256;  // Protobuf readers accept 100 nested messages, which need up to 200 levels
    int depth = 0;
    bool is_quoted = false;
    for (std::size_t i = 0; i < text.size(); ++i) {
        if (text[i] == '"') is_quoted = !is_quoted;
        if (is_quoted) continue;
        if (text[i] == '[' || text[i] == '{') ++depth;
        if (text[i] == ']' || text[i] == '}') --depth;
        if (depth > max_depth) throw unreadable_json("the JSON is nested deeper than 256 levels");
        if (depth == 0) return i + 1;
    }
    throw unreadable_json(malformed_text);
}

std::string take_string(std::string_view& rest) {
    const std::size_t end = rest.find('"', 1);
    if (!rest.starts_with('"') || end == std::string_view::npos) throw unreadable_json(malformed_text);
    const std::string_view quoted = rest.substr(0, end + 1);
    rest.remove_prefix(quoted.size());
    if (quoted.find('\\') == std::string_view::npos) return std::string(quoted.substr(1, end - 1));
    try {
        return sdk::parse_json(quoted, {.bytes = quoted.size()}).text;
    } catch (const std::runtime_error&) { throw unreadable_json("a string has an invalid escape sequence"); }
}

sdk::json_value take_scalar(std::string_view& rest) {
    if (rest.starts_with('"')) return {sdk::json_kind::text, false, take_string(rest), {}, {}};
    if (take_prefix(rest, "null")) return {};
    if (take_prefix(rest, "true")) return {sdk::json_kind::boolean, true, {}, {}, {}};
    if (take_prefix(rest, "false")) return {sdk::json_kind::boolean, false, {}, {}, {}};
    const std::string_view number = rest.substr(0, rest.find_first_of(",[]{}\""));
    if (number.empty()) throw unreadable_json(malformed_text);
    rest.remove_prefix(number.size());
    return {sdk::json_kind::number, false, std::string(number), {}, {}};
}

}  // namespace

json_outline::json_outline(std::string_view text) : text_(with_standard_syntax(text)) {
    container_size(text_);  // bounds the recursion
}

sdk::json_value json_outline::root() const {
    std::string_view rest = text_;
    return take_value(rest);
}

void json_outline::for_each_item(const sdk::json_value& array, const std::function<void(const sdk::json_value&)>& visit) const {
    std::string_view rest = std::string_view(text_).substr(std::stoull(array.text) + 1);
    while (!take_prefix(rest, "]")) {
        visit(take_value(rest));
        take_prefix(rest, ",");
    }
}

sdk::json_value json_outline::take_value(std::string_view& rest) const {
    if (rest.starts_with('[')) {
        const std::size_t offset = text_.size() - rest.size();
        rest.remove_prefix(container_size(rest));
        return {sdk::json_kind::array, false, std::to_string(offset), {}, {}};
    }
    if (!take_prefix(rest, "{")) return take_scalar(rest);
    sdk::json_value object;
    object.kind = sdk::json_kind::object;
    while (!take_prefix(rest, "}")) {
        sdk::json_member& member = object.members.emplace_back();
        member.name = take_string(rest);
        take_prefix(rest, ":");
        member.value = take_value(rest);
        take_prefix(rest, ",");
    }
    return object;
}

}  // namespace mqb::protobuf_json
