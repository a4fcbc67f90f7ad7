#include "core/expressions/json_text.hpp"

#include <mqb/base/hex.hpp>
#include <mqb/base/json_string.hpp>
#include <mqb/base/utf8.hpp>

#include <algorithm>
#include <cstring>

namespace mqb::core::expressions {

namespace {

std::optional<char32_t> four_digits(std::string_view text) noexcept {
    if (text.size() < 6 || text[0] != '\\' || text[1] != 'u') return std::nullopt;
    char32_t out = 0;
    for (const char c : text.substr(2, 4)) {
        const int digit = base::hex_value(c);
        if (digit < 0) return std::nullopt;
        out = out * 16 + static_cast<char32_t>(digit);
    }
    return out;
}

char plain(char escape) noexcept {
    switch (escape) {
        case 'b': return '\b';
        case 'f': return '\f';
        case 'n': return '\n';
        case 'r': return '\r';
        case 't': return '\t';
        case '"':
        case '\\':
        case '/': return escape;
        default: return '\0';
    }
}

// Escapes are often close together, as in embedded JSON, where a call to memchr costs more than it saves.
std::size_t next_escape(std::string_view raw, std::size_t from) noexcept {
    for (const std::size_t end = std::min(from + 8, raw.size()); from < end; ++from)
        if (raw[from] == '\\') return from;
    return raw.find('\\', from);
}

}  // namespace

std::optional<char32_t> read_code_point(std::string_view text, std::size_t& read) noexcept {
    const auto first = four_digits(text);
    if (!first) return std::nullopt;
    read = 6;
    if (!base::is_surrogate(*first)) return first;
    const auto second = four_digits(text.substr(6));
    if (!second || !base::is_surrogate_pair(*first, *second)) return std::nullopt;
    read = 12;
    return base::join_surrogates(*first, *second);
}

char32_t next_character(std::string_view text, std::size_t& at) noexcept {
    std::string_view rest = text.substr(at);
    if (base::is_ascii(rest[0]) || base::utf8_character(rest) < 0) return static_cast<unsigned char>(text[at++]);
    const char32_t code = base::take_code_point(rest);
    at = text.size() - rest.size();
    return code;
}

[[gnu::flatten]] bool has_good_escapes(std::string_view raw) noexcept {
    for (std::size_t i = next_escape(raw, 0); i != std::string_view::npos; i = next_escape(raw, i)) {
        if (i + 1 >= raw.size()) return false;
        std::size_t read = 2;
        if (raw[i + 1] == 'u' ? !read_code_point(raw.substr(i), read) : plain(raw[i + 1]) == '\0') return false;
        i += read;
    }
    return true;
}

std::size_t unescape(std::string_view raw, char* to) noexcept {
    char* out = to;
    while (!raw.empty()) {
        const std::size_t run = std::min(raw.find('\\'), raw.size());
        std::memcpy(out, raw.data(), run);
        out += run;
        raw.remove_prefix(run);
        if (raw.size() < 2) break;
        std::size_t read = 2;
        if (raw[1] == 'u') {
            out = base::put_code_point(out, read_code_point(raw, read).value_or(0xfffd));
        } else {
            *out++ = plain(raw[1]);
        }
        raw.remove_prefix(read);
    }
    return static_cast<std::size_t>(out - to);
}

void append_escaped(std::string& to, std::string_view text) { base::append_json_escaped(to, text); }

void append_json(std::string& to, std::string_view text) { base::append_json_string(to, text); }

}  // namespace mqb::core::expressions
