#include "net/headers.hpp"

#include <mqb/base/text.hpp>
#include <mqb/sdk/utf8.hpp>

#include <algorithm>
#include <array>

namespace mqb::net {

namespace {

constexpr std::array<bool, 256> token_characters = [] {
    std::array<bool, 256> table{};
    for (const char c : std::string_view("!#$%&'*+-.^_`|~0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"))
        table[static_cast<unsigned char>(c)] = true;
    return table;
}();

}  // namespace

bool equals_ignoring_case(std::string_view first, std::string_view second) noexcept { return base::equals_ignoring_case(first, second); }

void assign_lower_case(std::string& to, std::string_view text) {
    to.resize(text.size());
    std::ranges::transform(text, to.begin(), [](char letter) { return base::to_lower(letter); });
}

std::string upper_case(std::string_view text) { return base::upper_case(text); }

std::string_view trim_spaces(std::string_view text) noexcept {
    while (text.starts_with(' ') || text.starts_with('\t')) text.remove_prefix(1);
    while (text.ends_with(' ') || text.ends_with('\t')) text.remove_suffix(1);
    return text;
}

bool is_token(std::string_view text) noexcept {
    return !text.empty() && std::ranges::all_of(text, [](unsigned char c) { return token_characters[c]; });
}

bool is_header_value(std::string_view text) noexcept {
    return std::ranges::none_of(text, [](unsigned char c) { return (c < ' ' && c != '\t') || c == 0x7f; });
}

bool is_connection_header(std::string_view name) noexcept {
    static constexpr std::string_view names[] = {"host",   "content-length", "transfer-encoding", "connection",       "keep-alive",    "te",
                                                 "expect", "upgrade",        "trailer",           "proxy-connection", "http2-settings"};
    return std::ranges::find(names, name) != std::end(names);
}

bool is_credential_header(std::string_view name) noexcept {
    return name.ends_with("authorization") || name == "cookie" || name == "set-cookie" || name.ends_with("api-key") ||
           name.ends_with("apikey") || name.ends_with("-token") || name.ends_with("-secret");
}

std::string_view value_of(sdk::metadata_view headers, std::string_view key) noexcept {
    const auto entry = headers.get(key);
    return entry ? entry->value() : std::string_view();
}

void add_value(sdk::metadata_block& to, std::string_view key, std::string_view value) {
    if (sdk::is_utf8(value))
        to.text(key, value);
    else
        to.raw_bytes(key, value);
}

std::string_view pop_element(std::string_view& list, char separator) noexcept {
    const std::string_view element = list.substr(0, list.find(separator));
    list.remove_prefix(std::min(element.size() + 1, list.size()));
    return trim_spaces(element);
}

}  // namespace mqb::net
