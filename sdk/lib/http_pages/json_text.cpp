#include "http_pages/json_text.hpp"

#include <mqb/sdk/broker/destination.hpp>
#include <mqb/sdk/broker/values.hpp>
#include <mqb/sdk/status.hpp>

namespace mqb::http_pages {

namespace {

std::string pop_pointer_token(std::string_view& pointer) {
    std::string token;
    pointer.remove_prefix(1);
    while (!pointer.empty() && pointer.front() != '/') {
        const bool is_slash = pointer.starts_with("~1");
        token += is_slash ? '/' : pointer.front();
        pointer.remove_prefix(is_slash || pointer.starts_with("~0") ? 2 : 1);
    }
    return token;
}

// Whether the text starts with the escape of a surrogate whose second digit is one of these.
bool starts_with_surrogate(std::string_view text, std::string_view digits) noexcept {
    return text.size() >= 6 && (text.starts_with("\\ud") || text.starts_with("\\uD")) && digits.find(text[3]) != std::string_view::npos;
}

}  // namespace

changes::json_node value_at(changes::json_parser& parser, changes::json_node root, std::string_view pointer) {
    while (!pointer.empty()) {
        const std::string token = pop_pointer_token(pointer);
        const changes::json_nodes children = parser.children(root);
        if (root.is_array()) {
            const std::size_t index = sdk::broker::number_in<std::size_t>(token).value_or(children.size());
            root = index < children.size() ? children[index] : changes::json_node{};
        } else {
            root = changes::member(children, token);
        }
    }
    return root;
}

std::string mask_invalid_text(std::string_view json) {
    std::string masked;
    const auto replace = [&](std::size_t offset, std::string_view text) {
        if (masked.empty()) masked = json;
        masked.replace(offset, text.size(), text);
    };
    for (std::size_t offset = json.find('\\'); offset != std::string_view::npos; offset = json.find('\\', offset + 2)) {
        const std::string_view escape = json.substr(offset);
        if (starts_with_surrogate(escape, "89abAB") && starts_with_surrogate(escape.substr(6), "cdefCDEF"))
            offset += 6;
        else if (starts_with_surrogate(escape, "89abcdefABCDEF"))
            replace(offset, "\\uf");
    }
    if (sdk::is_utf8(json)) return masked;
    for (std::size_t offset = 0; offset < json.size(); ++offset)
        if (static_cast<unsigned char>(json[offset]) >= 0x80) {
            const int length = sdk::utf8_character(json.substr(offset));
            if (length > 0)
                offset += static_cast<std::size_t>(length) - 1;
            else
                replace(offset, "?");
        }
    return masked;
}

std::string compact_json(std::string_view json) {
    std::string result(json.size(), '\0');
    std::size_t size = 0;
    bool is_in_string = false;
    bool is_escaped = false;
    for (const char c : json) {
        if (c == '"' && !is_escaped) is_in_string = !is_in_string;
        is_escaped = c == '\\' && !is_escaped;
        const bool is_space = c == ' ' || c == '\n' || c == '\r' || c == '\t';
        if (is_in_string || !is_space) result[size++] = c;
    }
    result.resize(size);
    return result;
}

std::string json_string(std::string_view text) {
    std::string json;
    sdk::append_json_text(json, text);
    return json;
}

std::string to_json(const sdk::json_value& value) {
    if (value.is(sdk::json_kind::null)) return "null";
    if (value.is(sdk::json_kind::boolean)) return value.boolean ? "true" : "false";
    if (value.is(sdk::json_kind::number)) return value.text;
    if (value.is(sdk::json_kind::text)) return json_string(value.text);
    const bool is_array = value.is(sdk::json_kind::array);
    std::string json = is_array ? "[" : "{";
    for (const sdk::json_value& element : value.items) {
        changes::begin_element(json);
        json += to_json(element);
    }
    for (const sdk::json_member& member : value.members) {
        changes::begin_member(json, member.name);
        json += to_json(member.value);
    }
    return json + (is_array ? ']' : '}');
}

std::string storable_json(std::string_view json) try {
    return to_json(sdk::parse_json(json, {.bytes = 128 << 10, .values = 1024, .depth = 16}));
} catch (const sdk::json_error& error) { throw sdk::rejected("the response has a cursor that cannot be used: ", error.what()); }

std::string plain_text(std::string_view json) {
    if (json == "null") return {};
    return json.starts_with('"') ? sdk::parse_json(json).text : std::string(json);
}

std::string add_to_integer(std::string_view json, std::int64_t increment) {
    const std::optional<std::int64_t> number = sdk::broker::number_in<std::int64_t>(json);
    std::int64_t sum = 0;
    if (!number || __builtin_add_overflow(number.value(), increment, &sum))
        throw sdk::rejected("the cursor ", sdk::broker::quoted(json), " is not an integer to which ", increment, " can be added");
    return std::to_string(sum);
}

}  // namespace mqb::http_pages
