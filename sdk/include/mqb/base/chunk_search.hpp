// Searches a text for a set of bytes, sixteen at a time. It reads nothing outside the text.
#pragma once

#include <mqb/base/chunk16.hpp>

#include <array>
#include <string_view>

namespace mqb::base {

namespace detail {

template <class Word>
std::uint64_t word_at(const char* bytes) noexcept {
    Word word = 0;
    std::memcpy(&word, bytes, sizeof word);
    return word;
}

// Each of 1 to 15 bytes at least once, and no others. Copying them into a padded buffer would stall the load that follows.
inline chunk16 chunk_with_all_of(std::string_view text) noexcept {
    const char* const first = text.data();
    const char* const end = first + text.size();
    if (text.size() >= 8) return std::bit_cast<chunk16>(std::array{word_at<std::uint64_t>(first), word_at<std::uint64_t>(end - 8)});
    const std::uint64_t word = text.size() >= 4 ? word_at<std::uint32_t>(first) | word_at<std::uint32_t>(end - 4) << 32U
                                                : word_at<std::uint8_t>(first) * 0x0101'0101'0101'0000U |
                                                      word_at<std::uint8_t>(first + text.size() / 2) << 8U | word_at<std::uint8_t>(end - 1);
    return std::bit_cast<chunk16>(std::array{word, word});
}

}  // namespace detail

// The number of bytes before the first one that `marks` selects in its chunk.
inline std::size_t unmarked_prefix(std::string_view text, auto marks) noexcept {
    std::size_t size = 0;
    for (; text.size() - size >= 16; size += 16)
        if (const chunk_set found = marks(chunk16::load(text.data() + size)).high())
            return size + static_cast<std::size_t>(first_of(found));
    if (size == text.size() || marks(detail::chunk_with_all_of(text.substr(size))).high() == 0) return text.size();
    std::array<char, 16> rest{};
    text.copy(rest.data(), rest.size(), size);
    return size + static_cast<std::size_t>(first_of(marks(chunk16::load(rest.data())).high()));
}

}  // namespace mqb::base
