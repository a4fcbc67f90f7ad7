// Functions for URLs (RFC 3986), percent-encoding and query strings.
#include "core/expressions/library/text_library.hpp"
#include "core/expressions/library/text_support.hpp"

#include <mqb/base/url.hpp>

namespace mqb::core::expressions::text_library {

namespace {

void append_percent_encoded(text_builder& out, std::string_view bytes) {
    for (const char byte : bytes) {
        if (base::is_unreserved(byte)) {
            out.push(byte);
            continue;
        }
        out.push('%');
        out.push(base::hex_digit(static_cast<unsigned char>(byte) / 16U, base::letter_case::upper));
        out.push(base::hex_digit(static_cast<unsigned char>(byte), base::letter_case::upper));
    }
}

// `plus` is what a "+" stands for.
std::string_view percent_decoded(const call& c, std::string_view text, char plus = '+') {
    text_builder out{c, text.size()};
    for (std::size_t at = 0; at < text.size(); ++at) {
        if (text[at] != '%') {
            out.push(text[at] == '+' ? plus : text[at]);
            continue;
        }
        const int byte = base::hex_byte(text.substr(at + 1));
        if (byte < 0) reject(c, 0, "has a \"%\" that is not followed by two hex digits");
        out.push(static_cast<char>(byte));
        at += 2;
    }
    if (!base::is_utf8(out.view())) reject(c, 0, "does not decode to UTF-8 text");
    return out.view();
}

value url_encode(const call& c) {
    const std::string_view bytes = read_bytes_or_scalar(c, 0);
    text_builder out{c, bytes.size()};
    append_percent_encoded(out, bytes);
    return out.finish();
}

value query_object(const call& c, std::string_view rest) {
    builder<member> pairs{c};
    while (!rest.empty()) {
        std::string_view pair = take_until(rest, "&");
        if (pair.empty()) continue;
        const std::string_view key = percent_decoded(c, take_until(pair, "="), ' ');
        pairs.push({key, value::of(percent_decoded(c, pair, ' '))});
    }
    return object_of_pairs(c, pairs.items());
}

value parse_query(const call& c) {
    std::string_view text = read_text(c, 0);
    take_prefix(text, "?");
    return query_object(c, text);
}

value write_query(const call& c) {
    text_builder out{c};
    for (const member& field : read_object(c, 0)) {
        for (const value& item : field.what.is_list() ? c.by.elements_of(c.at, field.what) : std::span{&field.what, 1}) {
            c.by.spend(c.at, 1);
            if (out.size() != 0) out.push('&');
            append_percent_encoded(out, field.key);
            out.push('=');
            append_percent_encoded(out, read_scalar(c, 0, item));
        }
    }
    return out.finish();
}

// Null for an empty name.
value lower_case_name(const call& c, std::string_view name) {
    if (name.empty()) return {};
    text_builder out{c, name.size()};
    for (const char byte : name) out.push(base::to_lower(byte));
    return out.finish();
}

std::string_view take_url_scheme(std::string_view& rest) {
    const std::size_t end = rest.find_first_not_of("abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789+-.");
    if (end == npos || rest[end] != ':') return {};
    const bool starts_with_letter = digit_value(rest[0]) >= 10 && digit_value(rest[0]) != no_digit;
    return starts_with_letter ? take_until(rest, ":") : std::string_view{};
}

void push_url_authority(const call& c, std::string_view rest, builder<member>& out) {
    // Browsers end the host at a backslash, so a filter on the host could be misled by one.
    if (rest.find_first_of("\\ \t\r\n") != npos) reject(c, 0, "is not a valid URL: its host has a backslash or whitespace");
    value user;
    value password;
    if (const std::size_t at_sign = rest.rfind('@'); at_sign != npos) {
        std::string_view credentials = take_bytes(rest, at_sign + 1).substr(0, at_sign);
        user = value::of(percent_decoded(c, take_bytes(credentials, credentials.find(':'))));
        if (take_prefix(credentials, ":")) password = value::of(percent_decoded(c, credentials));
    }
    const bool is_bracketed = take_prefix(rest, "[");
    const std::string_view host = take_bytes(rest, rest.find(is_bracketed ? ']' : ':'));
    if (is_bracketed && !take_prefix(rest, "]")) reject(c, 0, "is not a valid URL: \"]\" is missing");
    const auto port = take_prefix(rest, ":") ? parse_count(rest, 65535) : std::nullopt;
    if (!port && !rest.empty()) reject(c, 0, "is not a valid URL: the port must be a number from 0 to 65535");
    out.push({"user", user});
    out.push({"password", password});
    out.push({"host", lower_case_name(c, host)});
    out.push({"port", port ? count_value(*port) : value{}});
}

value parse_url(const call& c) {
    std::string_view rest = read_text(c, 0);
    const std::string_view scheme = take_url_scheme(rest);
    if (scheme.empty() && !rest.starts_with('/')) reject(c, 0, "is not a valid URL: it must start with a scheme or \"/\"");
    builder<member> out{c, 8};
    out.push({"scheme", lower_case_name(c, scheme)});
    const bool has_authority = take_prefix(rest, "//");
    push_url_authority(c, take_bytes(rest, has_authority ? rest.find_first_of("/?#") : 0), out);
    out.push({"path", value::of(take_bytes(rest, rest.find_first_of("?#")))});
    take_prefix(rest, "?");
    out.push({"query", query_object(c, take_until(rest, "#"))});
    out.push({"fragment", rest.empty() ? value{} : value::of(rest)});
    return out.finish();
}

constexpr function url_table[] = {
    {"urlEncode", 1, 1, false, true, &url_encode},
    {"urlDecode", 1, 1, false, true, [](const call& c) { return value::of(percent_decoded(c, read_text(c, 0))); }},
    {"parseUrl", 1, 1, false, true, &parse_url},
    {"parseQuery", 1, 1, false, true, &parse_query},
    {"toQuery", 1, 1, false, true, &write_query},
};

}  // namespace

std::span<const function> url_functions() noexcept { return url_table; }

}  // namespace mqb::core::expressions::text_library
