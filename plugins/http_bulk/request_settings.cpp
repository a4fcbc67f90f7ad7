#include "request_settings.hpp"

#include <mqb/base/text.hpp>

#include <algorithm>

namespace mqb::http_bulk {

std::pair<std::string, std::string> split_at(std::string_view option, std::string_view text, std::string_view placeholder) {
    const std::size_t offset = text.find(placeholder);
    if (offset == text.npos || offset != text.rfind(placeholder))
        throw sdk::bad_config(option, ": must contain ", placeholder, " exactly once");
    return {std::string(text.substr(0, offset)), std::string(text.substr(offset + placeholder.size()))};
}

list_layout array_layout(std::string_view block, const optional_text& envelope, std::string_view placeholder) {
    const auto [before, after] = split_at(sdk::join(block, "/envelope"), envelope.value_or(std::string(placeholder)), placeholder);
    if (!base::scan_json(before + R"(["item"])" + after))
        throw sdk::bad_config(block, "/envelope: must be JSON with ", placeholder, " in place of an array, without quotes");
    return {before + '[', ",", ']' + after, "application/json"};
}

list_layout line_layout() { return {"", "\n", "\n", "application/x-ndjson"}; }

void check_pointers(std::string_view block, std::initializer_list<std::pair<std::string_view, optional_text>> pointers) {
    for (const auto& [name, option] : pointers) {
        const std::string pointer = option.value_or("");
        if (!pointer.empty() && !pointer.starts_with('/'))
            throw sdk::bad_config(block, '/', name, ": must be a JSON pointer, such as /error/reason");
    }
}

void check_request_path(std::string_view option, std::string_view path) {
    if (!path.starts_with('/')) throw sdk::bad_config(option, ": must start with /");
    if (std::ranges::any_of(path, [](unsigned char byte) { return byte <= ' ' || byte == '#'; }))
        throw sdk::bad_config(option, ": percent-encode spaces, control characters and #");
}

void request_settings::check_request(std::string_view block) const {
    check_request_path(sdk::join(block, "/path"), path);
    const std::string name = upper_case_method();
    if (name == "GET" || name == "HEAD") throw sdk::bad_config(block, "/method: ", name, " has no body; use POST");
    if (name.empty() || !std::ranges::all_of(name, [](char letter) { return letter >= 'A' && letter <= 'Z'; }))
        throw sdk::bad_config(block, "/method: must be an HTTP method, such as POST");
}

std::string request_settings::upper_case_method() const { return base::upper_case(method); }

list_layout body_settings::layout(std::string_view block, std::string_view placeholder) const {
    if (envelope && format == body_format::ndjson) throw sdk::bad_config(block, "/envelope: requires format: json_array");
    list_layout result = format == body_format::ndjson ? line_layout() : array_layout(block, envelope, placeholder);
    if (content_type) result.content_type = content_type.value();
    if (result.content_type.find_first_of("\r\n") != std::string::npos) throw sdk::bad_config(block, "/content_type: must be one line");
    return result;
}

}  // namespace mqb::http_bulk
