#include "decimal.hpp"

#include "picture.hpp"

#include <mqb/base/decimal.hpp>
#include <mqb/sdk/broker/destination.hpp>
#include <mqb/sdk/status.hpp>

namespace mqb::copybook {

void decimal::parse(std::string_view text, int scale) {
    const auto invalid = [text](std::string_view problem) { return sdk::rejected(sdk::broker::quoted(text), problem); };
    clear();
    const auto written = base::scan_number(text);
    if (!written) throw invalid(" is not a number");
    if (std::abs(written->exponent) > 999'999'999) throw invalid(" has an invalid exponent");
    const base::decimal_digits number = written->digits();
    if (number.is_zero()) return;
    if (!number.is_exact_at(scale)) throw invalid(sdk::join(" does not fit without rounding to ", scale, " decimal places"));
    if (std::cmp_greater(number.whole_digits() + scale, max_digits)) throw invalid(" does not fit, because it has too many digits");
    is_negative = number.is_negative;
    number.append_unscaled(digits, scale);
}

void decimal::append_json(int scale, std::string& json) const {
    if (is_negative && !digits.empty()) json += '-';
    base::append_scaled(json, digits, scale);
}

int decimal::compare(const decimal& other) const noexcept {
    if (digits.empty() && other.digits.empty()) return 0;
    const int direction = is_negative ? -1 : 1;
    if (is_negative != other.is_negative) return direction;
    if (digits.size() != other.digits.size()) return digits.size() > other.digits.size() ? direction : -direction;
    return direction * digits.compare(other.digits);
}

}  // namespace mqb::copybook
