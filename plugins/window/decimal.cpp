#include "decimal.hpp"

#include <mqb/base/decimal.hpp>

#include <algorithm>

namespace mqb::windowing {

namespace {

constexpr int128 ten_to_27 = int128{1'000'000'000'000'000'000} * 1'000'000'000;
constexpr int128 ten_to_37 = ten_to_27 * 10'000'000'000;
constexpr int max_scale = 400;  // covers every double
constexpr int exact_places = 18;

int128 magnitude(int128 value) { return value < 0 ? -value : value; }

std::optional<decimal> exact_sum(const decimal& first, const decimal& second) {
    decimal sum{0, std::max(first.scale, second.scale)};
    const auto left = first.at_scale(sum.scale);
    const auto right = second.at_scale(sum.scale);
    if (!left || !right) return {};
    const bool has_same_sign = (*left < 0) == (*right < 0);
    if (has_same_sign && magnitude(*left) >= 10 * ten_to_37 - magnitude(*right)) return {};
    sum.coefficient = *left + *right;
    return sum;
}

}  // namespace

std::optional<decimal> decimal::parse(std::string_view text) {
    const auto written = base::scan_number(text);
    if (!written || !written->is_json || text.size() > 2 * max_scale) return {};
    const std::int64_t places = std::ssize(written->fraction) - written->exponent;
    if (magnitude(places) > max_scale) return {};
    decimal number{0, static_cast<int>(places)};
    for (const std::string_view digits : {written->whole, written->fraction}) {
        for (const char digit : digits) {
            if (number.coefficient >= ten_to_37) return {};
            number.coefficient = number.coefficient * 10 + (digit - '0');
        }
    }
    if (written->is_negative) number.coefficient = -number.coefficient;
    if (number.scale >= 0) return number;
    const auto integer = number.at_scale(0);
    if (!integer) return {};
    return decimal{*integer, 0};
}

std::string decimal::text() const {
    std::string digits;
    int128 rest = magnitude(coefficient);
    for (int place = 0; rest != 0 || place <= scale; ++place) {
        if (place == scale && place != 0) digits += '.';
        digits += static_cast<char>('0' + rest % 10);
        rest /= 10;
    }
    if (coefficient < 0) digits += '-';
    std::ranges::reverse(digits);
    return digits;
}

std::optional<int128> decimal::at_scale(int wanted) const {
    int128 result = coefficient;
    for (int current = scale; current < wanted; ++current) {
        if (magnitude(result) >= ten_to_37) return {};
        result *= 10;
    }
    for (int current = scale; current > wanted; --current) result = (result < 0 ? result - 9 : result) / 10;
    return result;
}

// Without the cut, one tiny value, such as the rounding error of a double, would leave no room for any ordinary one.
std::optional<decimal> decimal::plus(const decimal& other) const {
    decimal first = *this;
    decimal second = other;
    for (;;) {
        if (const auto sum = exact_sum(first, second)) return sum;
        decimal& finer = first.scale > second.scale ? first : second;
        if (finer.scale <= exact_places) return {};
        finer.coefficient /= 10;
        --finer.scale;
    }
}

// A number that does not fit the common scale has the larger magnitude.
bool decimal::is_less_than(const decimal& other) const {
    const auto left = at_scale(std::max(scale, other.scale));
    const auto right = other.at_scale(std::max(scale, other.scale));
    if (!left) return coefficient < 0;
    if (!right) return other.coefficient > 0;
    return *left < *right;
}

decimal decimal::divided_by(std::int64_t count) const {
    decimal quotient{magnitude(coefficient) / count, scale};
    int128 remainder = magnitude(coefficient) % count;
    while (remainder != 0 && quotient.coefficient < ten_to_27) {
        quotient.coefficient = quotient.coefficient * 10 + remainder * 10 / count;
        remainder = remainder * 10 % count;
        ++quotient.scale;
    }
    if (2 * remainder >= count) ++quotient.coefficient;
    if (coefficient < 0) quotient.coefficient = -quotient.coefficient;
    return quotient;
}

}  // namespace mqb::windowing
