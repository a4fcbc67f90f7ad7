// The byte order marks of Unicode. No other source file spells them.
#pragma once

#include <optional>
#include <string_view>

namespace mqb::base {

struct byte_order_mark {
    std::string_view bytes;
    std::string_view encoding;  // a name of iconv that includes the byte order
    friend constexpr bool operator==(const byte_order_mark&, const byte_order_mark&) = default;
};

inline constexpr byte_order_mark utf8_mark{"\xef\xbb\xbf", "UTF-8"};
inline constexpr byte_order_mark utf16le_mark{"\xff\xfe", "UTF-16LE"};
inline constexpr byte_order_mark utf16be_mark{"\xfe\xff", "UTF-16BE"};
inline constexpr byte_order_mark utf32le_mark{{"\xff\xfe\0\0", 4}, "UTF-32LE"};
inline constexpr byte_order_mark utf32be_mark{{"\0\0\xfe\xff", 4}, "UTF-32BE"};
// UTF-32LE precedes UTF-16LE, whose mark is the start of its own.
inline constexpr byte_order_mark byte_order_marks[] = {utf8_mark, utf32le_mark, utf32be_mark, utf16le_mark, utf16be_mark};

// The mark at the start of the bytes.
constexpr std::optional<byte_order_mark> find_byte_order_mark(std::string_view bytes) noexcept {
    for (const byte_order_mark& mark : byte_order_marks)
        if (bytes.starts_with(mark.bytes)) return mark;
    return std::nullopt;
}

// Whether further bytes of a stream could change the result of find_byte_order_mark.
constexpr bool may_become_byte_order_mark(std::string_view bytes) noexcept {
    for (const byte_order_mark& mark : byte_order_marks)
        if (bytes.size() < mark.bytes.size() && mark.bytes.starts_with(bytes)) return true;
    return false;
}

// These two are for text that is already UTF-8.
constexpr bool has_byte_order_mark(std::string_view text) noexcept { return text.starts_with(utf8_mark.bytes); }
constexpr std::string_view without_byte_order_mark(std::string_view text) noexcept {
    return has_byte_order_mark(text) ? text.substr(utf8_mark.bytes.size()) : text;
}

}  // namespace mqb::base
