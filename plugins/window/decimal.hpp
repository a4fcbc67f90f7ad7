// Exact decimal numbers of up to 38 digits, with the operations that aggregates need.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace mqb::windowing {

__extension__ using int128 = __int128;

// The value is coefficient / 10^scale. A function returns nothing if its result needs more than 38 digits.
struct decimal {
    int128 coefficient = 0;
    int scale = 0;  // not negative

    // Reads a JSON number.
    static std::optional<decimal> parse(std::string_view text);
    std::string text() const;

    // Cuts off decimal places after the 18th if the sum does not fit otherwise.
    std::optional<decimal> plus(const decimal& other) const;
    bool is_less_than(const decimal& other) const;
    // Rounds to 28 digits, or to those of the dividend's scale if that gives more. Ties round away from zero.
    decimal divided_by(std::int64_t count) const;
    // The coefficient at another scale, rounded down.
    std::optional<int128> at_scale(int wanted) const;
};

}  // namespace mqb::windowing
