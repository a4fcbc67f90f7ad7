// UTF-8 validation for core and the host. Plugins use <mqb/sdk/utf8.hpp>.
#pragma once

#include <cstddef>
#include <string_view>

namespace mqb::core {

struct utf8_sequence {
    std::size_t size;  // if invalid: the longest prefix that could have started a character, at least 1
    bool is_valid;
};

// Classifies the sequence at the start of a non-empty text by table 3-7 of the Unicode standard.
[[nodiscard]] constexpr utf8_sequence first_utf8_sequence(std::string_view text) noexcept {
    const auto byte = [text](std::size_t i) -> unsigned { return i < text.size() ? static_cast<unsigned char>(text[i]) : 0u; };
    const unsigned first = byte(0);
    if (first < 0xc2 || first > 0xf4) return {1, first < 0x80};
    // The range of the second byte excludes overlong forms, surrogates and values above U+10FFFF.
    const unsigned low = first == 0xe0 ? 0xa0 : first == 0xf0 ? 0x90 : 0x80;
    const unsigned high = first == 0xed ? 0x9f : first == 0xf4 ? 0x8f : 0xbf;
    if (byte(1) < low || byte(1) > high) return {1, false};
    const std::size_t expected = first < 0xe0 ? 2 : first < 0xf0 ? 3 : 4;
    std::size_t size = 2;
    while (size < expected && (byte(size) & 0xc0) == 0x80) ++size;
    return {size, size == expected};
}

}  // namespace mqb::core
