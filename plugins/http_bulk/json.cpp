#include "json.hpp"

#include "json/text.hpp"

#include <algorithm>

namespace mqb::http_bulk {

namespace {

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

json::node parse_result(json::document& parser, std::string_view body) {
    const json::node root = parser.try_read(body);
    if (!root.exists()) throw sdk::retry_later("the response is not complete JSON: ", excerpt(body), " (", parser.fault(), ')');
    return root;
}

json::node optional_value_at(const json::node& root, const optional_text& pointer) {
    return pointer ? value_at(root, pointer.value()) : json::node();
}

bool has_value(const json::node& value) { return !value.is_null(); }

bool is_error(const json::node& value) {
    if (!has_value(value)) return false;
    const std::string_view json = value.raw;
    if (json.starts_with('[') || json.starts_with('{')) return value.first_child().exists();
    return json != "false" && json != R"("")";
}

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

void append_valid_json(std::string_view option, std::string_view json, std::string& output) {
    const base::scanned_json scanned = base::scan_json(json);
    if (!scanned) throw sdk::rejected(option, ": the template does not give one JSON value for this message: ", scanned.fault());
    json::append_on_one_line(output, scanned.value);
}

}  // namespace mqb::http_bulk
