// JSON numbers as exact decimal digits, and the binary types that can hold them.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

namespace mqb::parquet_format {

__extension__ using int128 = __int128;

inline constexpr int max_precision = 38;

// coefficient × 10^exponent. The coefficient does not end in 0, and is valid only up to max_precision digits.
struct exact_number {
    int128 coefficient = 0;
    std::int64_t digits = 0;
    std::int64_t exponent = 0;
    bool is_integer_literal = true;  // written without a point or an exponent
    std::string_view text;

    static std::optional<exact_number> parse(std::string_view text);

    // The value × 10^scale. Throws misfit unless that is an integer of at most `precision` digits.
    int128 scaled(int precision, int scale) const;
    // Whether the nearest binary value is printed as this number again.
    bool fits_double() const;
    bool fits_float() const;
    // Throws misfit beyond the range of a double.
    double nearest_double() const;
};

// Reads "NaN", "Infinity" and "-Infinity", the strings that stand for these values in a row.
std::optional<double> parse_non_finite(std::string_view text);

// What a type needs to hold every number that was added. It only grows, and a bounded number of times.
struct number_range {
    std::int64_t whole_digits = 0;
    std::int64_t scale = 0;
    bool fits_int64 = true;
    bool fits_uint64 = true;
    bool fits_double = true;

    number_range with(const exact_number& number) const;
    number_range with_non_finite() const;
    bool operator==(const number_range&) const = default;
};

}  // namespace mqb::parquet_format
