#include "decimal.hpp"

#include <mqb/base/decimals/text.hpp>

namespace mqb::windowing {

namespace decimals = base::decimals;

std::optional<decimal> parse_decimal(std::string_view text) {
    constexpr int max_scale = 400;  // covers every double
    const auto written = base::scan_number(text);
    if (!written || !written->is_json || text.size() > 2 * max_scale) return {};
    const std::int64_t exponent = written->exponent - std::ssize(written->fraction);
    if (exponent < -max_scale || exponent > max_scale) return {};
    decimal number;
    if (decimals::read_decimal(text, number) != decimals::reading::number) return {};
    // Every written place is kept, also those of a zero, and trailing zeros count as digits.
    if (number.is_zero()) number.exponent = static_cast<std::int32_t>(exponent);
    if (number.exponent != exponent) return {};
    if (exponent <= 0) return number;
    decimals::u128 integer = number.coefficient();
    if (!decimals::scale_up(integer, number.exponent)) return {};
    return decimal::of(integer, 0, number.is_negative);
}

std::string plain_text(const decimal& number) {
    char unscaled[decimals::decimal_text_size];
    const std::size_t size = write_decimal(decimal::of(number.coefficient(), 0, number.is_negative), unscaled);
    std::string text;
    base::append_scaled(text, {unscaled, size}, -number.exponent);
    return text;
}

// Without the cut, one tiny value, such as the rounding error of a double, would leave no room for any ordinary one.
std::optional<decimal> aggregate_sum(decimal first, decimal second) {
    constexpr int exact_places = 18;
    for (;;) {
        decimal& finer = first.exponent < second.exponent ? first : second;
        if (const auto total = sum(first, second); total && total->exponent == finer.exponent) return total;
        if (finer.exponent >= -exact_places) return {};
        finer = decimal::of(finer.coefficient() / 10, finer.exponent + 1, finer.is_negative);
    }
}

std::optional<int128> at_scale(const decimal& number, int scale) {
    const decimal cut = rounded(number, scale, decimals::rounding::down).value();
    decimals::u128 magnitude = cut.coefficient();
    if (!decimals::scale_up(magnitude, cut.exponent + scale)) return {};
    return cut.is_negative ? -static_cast<int128>(magnitude) : static_cast<int128>(magnitude);
}

}  // namespace mqb::windowing
