// Writes a text as a JSON string. Bytes that need no escape are copied as they are, whether they are UTF-8 or not.
#pragma once

#include <mqb/base/chunk_search.hpp>
#include <mqb/base/hex.hpp>
#include <mqb/base/utf8.hpp>

#include <array>
#include <string>
#include <string_view>

namespace mqb::base {

inline constexpr auto json_specials = [](chunk16 bytes) noexcept {
    return bytes.control() | bytes.equal(chunk16::filled('"')) | bytes.equal(chunk16::filled('\\'));
};

namespace detail {

inline constexpr std::size_t longest_json_escape = 6;

inline char* put_json_byte(char* to, char byte) noexcept {
    const char letter = byte == '\n' ? 'n' : byte == '\r' ? 'r' : byte == '\t' ? 't' : byte;
    if (const auto code = static_cast<unsigned char>(letter); code < 0x20) {
        const std::array escape{'\\', 'u', '0', '0', hex_digit(code / 16U), hex_digit(code)};
        std::memcpy(to, escape.data(), escape.size());
        return to + escape.size();
    }
    if (letter != byte || byte == '"' || byte == '\\') *to++ = '\\';
    *to++ = letter;
    return to;
}

// `to` has room for the longest escape of each byte. Returns the end of the output.
inline char* put_json_escaped(char* to, std::string_view text) noexcept {
    const char* from = text.data();
    for (const char* const end = from + text.size(); from < end;) {
        if (end - from >= 16) {
            const chunk16 bytes = chunk16::load(from);
            bytes.store(to);
            const chunk_set found = json_specials(bytes).high();
            const std::ptrdiff_t plain = found != 0 ? first_of(found) : 16;
            from += plain;
            to += plain;
            if (found == 0) continue;
        }
        to = put_json_byte(to, *from++);
    }
    return to;
}

// Out of line, so that a recursive writer does not have this buffer in each of its frames.
[[gnu::noinline]] inline void append_json_pieces(std::string& to, std::string_view text) {
    constexpr std::size_t piece_size = 1024;
    std::array<char, piece_size * longest_json_escape> piece;
    for (std::size_t written = 0; written < text.size(); written += piece_size)
        to += std::string_view(piece.data(), put_json_escaped(piece.data(), text.substr(written, piece_size)));
}

}  // namespace detail

// Without quotes.
inline void append_json_escaped(std::string& to, std::string_view text) {
    const std::size_t plain = unmarked_prefix(text, json_specials);
    to.append(text.data(), plain);
    if (plain != text.size()) detail::append_json_pieces(to, text.substr(plain));
}

inline void append_json_string(std::string& to, std::string_view text) {
    to += '"';
    append_json_escaped(to, text);
    to += '"';
}

// The same. Returns whether the text is UTF-8.
[[nodiscard]] inline bool append_checked_json_string(std::string& to, std::string_view text) {
    if (unmarked_prefix(text, [](chunk16 bytes) { return json_specials(bytes) | bytes; }) != text.size()) {
        append_json_string(to, text);
        return is_utf8(text);
    }
    to += '"';
    to += text;
    to += '"';
    return true;
}

}  // namespace mqb::base
