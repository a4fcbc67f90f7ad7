#include "exact_number.hpp"

#include <mqb/sdk/broker/values.hpp>

namespace mqb::mongodb {

namespace {

std::string significant_digits(std::string_view number) {
    std::string digits(number.substr(0, number.find_first_of("eE")));
    std::erase(digits, '.');
    digits.erase(0, digits.find_first_not_of("-0"));
    digits.erase(digits.find_last_not_of('0') + 1);
    return digits;
}

// A large double has two usual spellings: its shortest digits with an exponent, and all digits of its whole number.
bool reads_back(double number, std::string_view text) {
    constexpr std::size_t always_kept = std::numeric_limits<double>::digits10;
    if (text.size() <= always_kept && std::isnormal(number)) return true;
    const std::string digits = significant_digits(text);
    const auto prints_alike = [&](auto... format) {
        char printed[32];
        return significant_digits({printed, std::to_chars(printed, std::end(printed), number, format...).ptr}) == digits;
    };
    return prints_alike(std::chars_format::scientific) || prints_alike();
}

}  // namespace

// libbson refuses a number that it would have to round.
std::optional<value> exact_decimal(std::string_view text) {
    constexpr std::size_t max_digits = 34, max_text = 100, max_exponent_text = 6;
    const std::size_t exponent = std::min(text.find_first_of("eE"), text.size());
    if (text.size() > max_text || text.size() - exponent > max_exponent_text || significant_digits(text).size() > max_digits) return {};
    bson_value_t result{BSON_TYPE_DECIMAL128, 0, {}};
    if (!bson_decimal128_from_string(std::string(text).c_str(), &result.value.v_decimal128)) return {};
    char printed[BSON_DECIMAL128_STRING];
    bson_decimal128_to_string(&result.value.v_decimal128, printed);
    if (significant_digits(printed) != significant_digits(text)) return {};
    return value(result);
}

value exact_number(std::string_view text) {
    if (const auto small = broker::number_in<std::int32_t>(text)) return small.value();
    if (const auto large = broker::number_in<std::int64_t>(text)) return large.value();
    const bool is_integer = text.find_first_of(".eE") == text.npos;
    double number = 0;
    const bool is_in_range = std::from_chars(text.data(), text.data() + text.size(), number).ec == std::errc();
    if (!is_integer && is_in_range && reads_back(number, text)) return bson_value_t{BSON_TYPE_DOUBLE, 0, {.v_double = number}};
    if (const auto decimal = exact_decimal(text)) return decimal.value();
    throw sdk::rejected(
        "a number has more than the 34 digits or the range of a BSON decimal; round it, or make it a string, in a transform");
}

}  // namespace mqb::mongodb
