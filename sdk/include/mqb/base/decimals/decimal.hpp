// decimal: exact numbers of up to 38 digits that keep their scale: 1.50 stays 1.50, and 0.1 + 0.2 is 0.3.
#pragma once

#include <cstdint>

namespace mqb::base::decimals {

__extension__ typedef unsigned __int128 u128;

// coefficient * 10^exponent; the coefficient is below 10^38, and zero is never negative.
struct decimal {
    std::uint64_t low = 0;
    std::uint64_t high = 0;
    std::int32_t exponent = 0;
    bool is_negative = false;

    static constexpr int most_digits = 38;
    static constexpr int quotient_digits = 28;
    static constexpr std::int32_t largest_exponent = 1'000'000;

    [[nodiscard]] u128 coefficient() const noexcept { return static_cast<u128>(high) << 64 | low; }
    [[nodiscard]] bool is_zero() const noexcept { return (low | high) == 0; }
    [[nodiscard]] static decimal of(std::int64_t n) noexcept;
    [[nodiscard]] static decimal of(u128 coefficient, std::int32_t exponent, bool is_negative) noexcept;
};

inline decimal decimal::of(std::int64_t n) noexcept {
    const auto bits = static_cast<std::uint64_t>(n);
    return {n < 0 ? 0 - bits : bits, 0, 0, n < 0};
}

inline decimal decimal::of(u128 coefficient, std::int32_t exponent, bool is_negative) noexcept {
    return {static_cast<std::uint64_t>(coefficient), static_cast<std::uint64_t>(coefficient >> 64), exponent,
            is_negative && coefficient != 0};
}

}  // namespace mqb::base::decimals
