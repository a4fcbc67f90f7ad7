#include "http_pages/placeholders.hpp"

#include "http_pages/json_text.hpp"
#include "json/text.hpp"
#include "net/headers.hpp"

#include <mqb/sdk/status.hpp>

#include <curl/curl.h>

#include <memory>
#include <utility>

namespace mqb::http_pages {

namespace {

// If the pattern starts with a placeholder, removes it and returns its value.
const std::string* pop_placeholder(std::string_view& pattern, const placeholder_values& values) noexcept {
    using placeholder = std::pair<std::string_view, const std::string*>;
    for (const auto& [name, value] : {placeholder{"{cursor}", &values.cursor}, {"{since}", &values.since}, {"{limit}", &values.limit}}) {
        if (!pattern.starts_with(name)) continue;
        pattern.remove_prefix(name.size());
        return value;
    }
    return nullptr;
}

void append_url_value(std::string& url, const std::string& text) {
    if (text == "." || text == "..") throw sdk::rejected("the cursor \"", text, "\" could change the path of the URL");
    const std::unique_ptr<char, void (*)(void*)> escaped(curl_easy_escape(nullptr, text.c_str(), static_cast<int>(text.size())), curl_free);
    if (!escaped) throw std::bad_alloc();
    url += escaped.get();
}

void append_url_part(std::string& url, std::string_view pattern, const placeholder_values& values) {
    while (!pattern.empty()) {
        if (const std::string* const value = pop_placeholder(pattern, values)) {
            append_url_value(url, plain_text(*value));
        } else {
            url += pattern.front();
            pattern.remove_prefix(1);
        }
    }
}

bool is_null_parameter(std::string_view parameter, const placeholder_values& values) noexcept {
    net::pop_element(parameter, '=');
    const std::string* const value = pop_placeholder(parameter, values);
    return value != nullptr && *value == "null" && parameter.empty();
}

}  // namespace

std::string fill_url(std::string_view pattern, const placeholder_values& values) {
    std::string url;
    append_url_part(url, net::pop_element(pattern, '?'), values);
    char separator = '?';
    while (!pattern.empty()) {
        const std::string_view parameter = net::pop_element(pattern, '&');
        if (is_null_parameter(parameter, values)) continue;
        url += std::exchange(separator, '&');
        append_url_part(url, parameter, values);
    }
    return url;
}

std::string fill_body(std::string_view pattern, const placeholder_values& values) {
    std::string body;
    bool is_in_string = false;
    while (!pattern.empty()) {
        const std::string* const value = pop_placeholder(pattern, values);
        if (value == nullptr) {
            const std::string_view unit = pattern.substr(0, pattern.starts_with('\\') ? 2 : 1);
            if (unit == "\"") is_in_string = !is_in_string;
            body += unit;
            pattern.remove_prefix(unit.size());
        } else if (is_in_string) {
            const std::string quoted = json::string_of(plain_text(*value));
            body.append(quoted, 1, quoted.size() - 2);
        } else {
            body += *value;
        }
    }
    return body;
}

}  // namespace mqb::http_pages
