#include "json.hpp"

#include <algorithm>

namespace mqb::http_bulk {

namespace {

std::string unescape_pointer_token(std::string_view token) {
    std::string name;
    while (!token.empty()) {
        const bool is_slash = token.starts_with("~1");
        name += is_slash ? '/' : token.front();
        token.remove_prefix(is_slash || token.starts_with("~0") ? 2 : 1);
    }
    return name;
}

// The first offset outside strings that `matches`, which is called in order.
std::size_t scan_outside_strings(std::string_view json, const auto& matches) {
    bool is_in_string = false;
    for (std::size_t offset = 0; offset < json.size(); ++offset) {
        if (json[offset] == '\\')
            ++offset;
        else if (json[offset] == '"')
            is_in_string = !is_in_string;
        else if (!is_in_string && matches(offset))
            return offset;
    }
    return std::string_view::npos;
}

}  // namespace

json_cursor value_at(json_cursor root, std::string_view pointer) {
    while (!pointer.empty() && root.exists()) {
        pointer.remove_prefix(1);
        const std::string_view token = pointer.substr(0, pointer.find('/'));
        pointer.remove_prefix(token.size());
        root = token.find('~') == token.npos ? root.child(token) : root.child(unescape_pointer_token(token));
    }
    return root;
}

json_cursor optional_value_at(json_cursor root, const optional_text& pointer) {
    return pointer ? value_at(root, pointer.value()) : json_cursor();
}

bool has_value(json_cursor value) { return value.exists() && value.json() != "null"; }

bool is_error(json_cursor value) {
    if (!has_value(value)) return false;
    const std::string_view json = value.json();
    if (json.starts_with('[') || json.starts_with('{')) return value.first_child().exists();
    return json != "false" && json != R"("")";
}

std::string unquoted(std::string_view json) try {
    return json.starts_with('"') ? sdk::parse_json(json, {.bytes = json.size()}).text : std::string(json);
} catch (const sdk::json_error&) { return std::string(json); }

std::string excerpt(std::string_view text) {
    constexpr std::size_t max_shown = 500;
    std::string shown;
    sdk::append_as_utf8(text.substr(0, max_shown), shown);
    std::ranges::replace_if(
        shown, [](unsigned char byte) { return byte < ' '; }, ' ');
    return text.size() > max_shown ? shown + "…" : shown;
}

std::size_t find_outside_strings(std::string_view json, std::string_view wanted) {
    return scan_outside_strings(json,
                                [&](std::size_t offset) { return json[offset] == wanted[0] && json.substr(offset).starts_with(wanted); });
}

std::string_view take_json_line(std::string_view& text) {
    std::ptrdiff_t depth = 0;
    const std::size_t end = scan_outside_strings(text, [&](std::size_t offset) {
        if (text[offset] == '{' || text[offset] == '[') ++depth;
        if (text[offset] == '}' || text[offset] == ']') --depth;
        return text[offset] == '\n' && depth == 0;
    });
    const std::string_view line = text.substr(0, end);
    text.remove_prefix(std::min(text.size(), line.size() + 1));
    return line;
}

void render_json(sdk::host_ref host, std::string_view option, const sdk::json_value& field, const mqb_message& message,
                 std::string& output) {
    // Rendering clears the whole capacity, so one large message must not slow down all later ones.
    if (constexpr std::size_t max_kept = 64 << 10; output.capacity() > max_kept) std::string().swap(output);
    const sdk::template_field number{field.as_integer<std::uint32_t>()};
    if (host.render(number, message, output)) return;
    throw sdk::rejected(option, ": the message has no valid value for the template: ", host.why_not_rendered(number, message));
}

void append_valid_json(json_index& parser, std::string_view option, std::string_view json, std::string& output) {
    if (!parser.read(json)) throw sdk::rejected(option, ": the template does not give one JSON value for this message");
    stateful::append_on_one_line(output, parser.top().json());
}

}  // namespace mqb::http_bulk
