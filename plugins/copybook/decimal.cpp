#include "decimal.hpp"

#include "lexer.hpp"
#include "picture.hpp"

#include <mqb/sdk/broker/destination.hpp>
#include <mqb/sdk/status.hpp>

namespace mqb::copybook {

namespace {

// Removes a sign and returns whether it was a minus.
bool take_sign(std::string_view& text) {
    const bool is_minus = text.starts_with('-');
    if (is_minus || text.starts_with('+')) text.remove_prefix(1);
    return is_minus;
}

}  // namespace

void decimal::parse(std::string_view text, int scale) {
    const auto invalid = [text](std::string_view problem) { return sdk::rejected(sdk::broker::quoted(text), problem); };
    clear();
    std::string_view rest = text;
    const bool has_minus = take_sign(rest);
    std::int64_t shift = scale;
    bool is_fraction = false;
    bool has_digit = false;
    for (; !rest.empty(); rest.remove_prefix(1)) {
        if (rest.front() == '.' && !is_fraction) {
            is_fraction = true;
            continue;
        }
        if (rest.front() < '0' || rest.front() > '9') break;
        has_digit = true;
        push_digit(rest.front());
        if (is_fraction) --shift;
    }
    if (!has_digit) throw invalid(" is not a number");
    if (!rest.empty()) {
        if (rest.front() != 'e' && rest.front() != 'E') throw invalid(" is not a number");
        rest.remove_prefix(1);
        const std::int64_t direction = take_sign(rest) ? -1 : 1;
        if (!is_digits(rest) || rest.size() > 9) throw invalid(" has an invalid exponent");
        shift += direction * std::stol(std::string(rest));
    }
    if (digits.empty()) return;
    is_negative = has_minus;
    for (; shift < 0; ++shift) {
        if (digits.back() != '0') throw invalid(sdk::join(" does not fit without rounding to ", scale, " decimal places"));
        digits.pop_back();
    }
    if (digits.size() + static_cast<std::size_t>(shift) > max_digits) throw invalid(" does not fit, because it has too many digits");
    digits.append(static_cast<std::size_t>(shift), '0');
}

void decimal::append_json(int scale, std::string& json) const {
    if (is_negative && !digits.empty()) json += '-';
    if (scale <= 0) {
        json += digits;
        json.append(digits.empty() ? 1 : static_cast<std::size_t>(-scale), '0');
        return;
    }
    const auto places = static_cast<std::size_t>(scale);
    const std::size_t width = std::max(digits.size(), places + 1);
    for (std::size_t position = 0; position < width; ++position) {
        if (position == width - places) json += '.';
        json += digit_at(position, width);
    }
}

int decimal::compare(const decimal& other) const noexcept {
    if (digits.empty() && other.digits.empty()) return 0;
    const int direction = is_negative ? -1 : 1;
    if (is_negative != other.is_negative) return direction;
    if (digits.size() != other.digits.size()) return digits.size() > other.digits.size() ? direction : -direction;
    return direction * digits.compare(other.digits);
}

}  // namespace mqb::copybook
