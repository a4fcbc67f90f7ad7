// Percent coding, and the parts of a URL.
#pragma once

#include <mqb/base/hex.hpp>
#include <mqb/base/text.hpp>

namespace mqb::base {

// The characters that RFC 3986 never escapes.
constexpr bool is_unreserved(char character) noexcept {
    return is_alphanumeric(character) || character == '-' || character == '.' || character == '_' || character == '~';
}

// Writes each character for which `is_kept` is false as %XX, in upper case.
template <class Predicate>
void append_percent_encoded(std::string& to, std::string_view text, Predicate is_kept) {
    for (const char character : text) {
        const auto byte = static_cast<unsigned char>(character);
        if (is_kept(character))
            to += character;
        else
            to += {'%', hex_digit(byte / 16U, letter_case::upper), hex_digit(byte, letter_case::upper)};
    }
}

// Keeps the unreserved characters and those in `also_kept`.
inline std::string percent_encoded(std::string_view text, std::string_view also_kept = {}) {
    std::string encoded;
    append_percent_encoded(encoded, text,
                           [&](char character) { return is_unreserved(character) || also_kept.find(character) != std::string_view::npos; });
    return encoded;
}

// A % that is not followed by two hexadecimal digits stays. `plus` is what a + stands for: a space in a form.
inline std::string percent_decoded(std::string_view text, char plus = '+') {
    std::string decoded;
    while (!text.empty()) {
        const int byte = text.front() == '%' ? hex_byte(text.substr(1)) : -1;
        if (byte >= 0)
            decoded += static_cast<char>(byte);
        else
            decoded += text.front() == '+' ? plus : text.front();
        text.remove_prefix(byte >= 0 ? 3 : 1);
    }
    return decoded;
}

// The parts of [scheme://][user_info@]host[/path][?query]. They borrow from the text, and keep their escapes.
struct url_parts {
    bool has_scheme = false;
    std::string_view scheme;
    std::string_view after_scheme;  // the authority and the target
    std::string_view origin;        // the text before the target
    std::string_view authority;     // up to the first / or ?
    std::string_view user_info;     // the authority up to its last @, which is included
    std::string_view host;          // the rest of the authority, with the port; it can be a list
    std::string_view target;        // the path and the query
    std::string_view path;          // with its first /
    std::string_view query;         // with its ?
};

constexpr bool has_scheme(std::string_view url) noexcept { return url.find("://") != std::string_view::npos; }

// Splits any text, because the URLs of drivers do not follow RFC 3986: # is an ordinary character, and nothing is validated.
constexpr url_parts split_url(std::string_view url) noexcept {
    url_parts parts;
    const std::size_t scheme_end = url.find("://");
    parts.has_scheme = scheme_end != std::string_view::npos;
    parts.scheme = url.substr(0, parts.has_scheme ? scheme_end : 0);
    parts.after_scheme = url.substr(parts.has_scheme ? scheme_end + 3 : 0);
    parts.authority = parts.after_scheme.substr(0, parts.after_scheme.find_first_of("/?"));
    parts.user_info = parts.authority.substr(0, parts.authority.rfind('@') + 1);
    parts.host = parts.authority.substr(parts.user_info.size());
    parts.target = parts.after_scheme.substr(parts.authority.size());
    parts.origin = url.substr(0, url.size() - parts.target.size());
    parts.path = parts.target.substr(0, parts.target.find('?'));
    parts.query = parts.target.substr(parts.path.size());
    return parts;
}

inline std::string without_user_info(std::string_view url) {
    const url_parts parts = split_url(url);
    return std::string(url).erase(parts.origin.size() - parts.authority.size(), parts.user_info.size());
}

}  // namespace mqb::base
