// The number of attempts that a `retry` step has made for a failed message, in the flags of its outcome.
#pragma once

#include <algorithm>
#include <cstdint>

namespace mqb::core {

inline constexpr std::uint32_t attempts_shift = 16;  // the plugin ABI has only low bits, and was_uncertain is the highest
inline constexpr std::uint32_t max_flagged_attempts = 0x7FFF;

// 0 if no step has counted them.
[[nodiscard]] constexpr std::uint32_t flagged_attempts(std::uint32_t flags) noexcept {
    return (flags >> attempts_shift) & max_flagged_attempts;
}

// Keeps a higher number.
constexpr void flag_attempts(std::uint32_t& flags, std::uint32_t attempts) noexcept {
    const std::uint32_t highest = std::clamp(attempts, flagged_attempts(flags), max_flagged_attempts);
    flags = (flags & ~(max_flagged_attempts << attempts_shift)) | (highest << attempts_shift);
}

}  // namespace mqb::core
