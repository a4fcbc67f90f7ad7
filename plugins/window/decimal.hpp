// The rules of aggregates for the base library's decimals. Their exponent is never above 0.
#pragma once

#include <mqb/base/decimals/arithmetic.hpp>

#include <string>
#include <string_view>

namespace mqb::windowing {

__extension__ using int128 = __int128;
using base::decimals::decimal;

// Reads a JSON number. Nothing if it needs more than 38 digits.
std::optional<decimal> parse_decimal(std::string_view text);
// Always without an exponent.
std::string plain_text(const decimal& number);

// Cuts off decimal places after the 18th if the sum does not fit otherwise. Nothing if it still needs more than 38 digits.
std::optional<decimal> aggregate_sum(decimal first, decimal second);
// The number × 10^scale, rounded down. Nothing if that needs more than 38 digits.
std::optional<int128> at_scale(const decimal& number, int scale);

}  // namespace mqb::windowing
