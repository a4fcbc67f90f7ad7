// A fast checksum against accidental damage. Files store it, so it never changes.
#pragma once

#include <mqb/metadata.h>

#include <cstdint>
#include <string_view>

namespace mqb::sqlite {

// Each step is a bijection of the state, so a change within one word always changes the value.
class checksum {
public:
    void add(std::uint64_t word) noexcept {
        constexpr std::uint64_t odd_multiplier = 0x9e3779b97f4a7c15U;
        state_ = (state_ ^ word) * odd_multiplier;
        state_ ^= state_ >> 32U;
    }
    void add(std::string_view bytes) noexcept {
        add(bytes.size());
        const auto* next = reinterpret_cast<const std::uint8_t*>(bytes.data());
        std::size_t left = bytes.size();
        for (; left >= 8; left -= 8, next += 8) add(word_at(next));
        add(mqb_get_le(next, static_cast<int>(left)));
    }
    [[nodiscard]] std::uint64_t value() const noexcept { return state_; }

private:
    // Compilers turn this into one load.
    static std::uint64_t word_at(const std::uint8_t* bytes) noexcept {
        const auto byte = [bytes](unsigned index) { return std::uint64_t{bytes[index]} << (8U * index); };
        return byte(0) | byte(1) | byte(2) | byte(3) | byte(4) | byte(5) | byte(6) | byte(7);
    }

    std::uint64_t state_ = 1;
};

}  // namespace mqb::sqlite
