// The id of a part of a message, such as an element of a split. It is the same in each delivery, and the journal follows parts by it.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>

namespace mqb::base {

// A UUID of version 8. `whole` has 16 bytes, and parts are numbered from 0.
inline std::array<std::uint8_t, 16> part_id(const std::uint8_t* whole, std::uint64_t number) noexcept {
    const auto mix = [](std::uint64_t bits) {
        bits = (bits ^ bits >> 30) * 0xbf58476d1ce4e5b9U;
        bits = (bits ^ bits >> 27) * 0x94d049bb133111ebU;
        return bits ^ bits >> 31;
    };
    std::uint64_t first = 0;
    std::uint64_t second = 0;
    for (std::size_t i = 0; i < 8; ++i) {
        first = first << 8 | whole[i];
        second = second << 8 | whole[8 + i];
    }
    const std::uint64_t high = mix(first ^ mix(second + number + 1));
    const std::uint64_t low = mix(second ^ mix(high + number + 1));
    std::array<std::uint8_t, 16> id{};
    for (std::size_t i = 0; i < 8; ++i) {
        id[i] = static_cast<std::uint8_t>(high >> (56 - 8 * i));
        id[8 + i] = static_cast<std::uint8_t>(low >> (56 - 8 * i));
    }
    id[6] = static_cast<std::uint8_t>(0x80 | (id[6] & 0x0f));
    id[8] = static_cast<std::uint8_t>(0x80 | (id[8] & 0x3f));
    return id;
}

}  // namespace mqb::base
