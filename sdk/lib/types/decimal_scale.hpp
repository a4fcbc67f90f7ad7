// Decimals with a negative scale, which only the encoding `unscaled` can have.
#pragma once

#include "notation.hpp"

#include <algorithm>

namespace mqb::types {

// Debezium reads the 11 bits of PostgreSQL's scale without their sign, so that -2 becomes 2046.
inline constexpr int unsigned_scale_limit = 2048;

// The zeros that end each value because of a negative scale in either form, or 0.
constexpr int implied_zeros(int scale) noexcept {
    if (scale < -max_decimal_digits || scale >= unsigned_scale_limit) return 0;
    if (scale >= unsigned_scale_limit - max_decimal_digits) return unsigned_scale_limit - scale;
    return std::max(-scale, 0);
}

// The type of Connect's Decimal. With an impossible scale, the value stays its bytes.
constexpr value_type unscaled_decimal(int digits, int scale) noexcept {
    const bool is_negative = implied_zeros(scale) != 0;
    if (!is_negative && (scale < 0 || scale > max_decimal_digits)) return {type_kind::binary};
    return {type_kind::decimal, std::clamp(digits, is_negative ? 1 : scale, max_decimal_digits), scale, encoding::unscaled};
}

// decimal(5,-2) gives decimal(7,0). Any other type is returned as it is.
constexpr value_type without_negative_scale(const value_type& type) noexcept {
    const int zeros = implied_zeros(type.scale);
    if (zeros == 0) return type;
    const int digits = type.width + zeros;
    return {type_kind::decimal, digits <= max_decimal_digits ? digits : 0};
}

}  // namespace mqb::types
