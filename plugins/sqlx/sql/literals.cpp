#include "literals.hpp"

#include "scanner.hpp"

#include <mqb/sdk/broker/values.hpp>

#include "value.hpp"

#include <array>
#include <charconv>
#include <limits>

namespace mqb::sqlx {

namespace {

template <class Real>
bool survives_as(const decimal_number& number) {
    using limits = std::numeric_limits<Real>;
    const std::int64_t count = std::ssize(number.digits);
    if (count <= limits::digits10 && std::abs(number.exponent) < -limits::min_exponent10) return true;
    const std::string text = sdk::join(number.is_negative ? "-0." : "0.", number.digits, 'e', number.exponent);
    Real nearest = 0;
    if (std::from_chars(text.data(), text.data() + text.size(), nearest).ec != std::errc{}) return false;
    const auto prints_the_same = [&](auto... precision) {
        char printed[128];
        const auto [end, error] = std::to_chars(printed, std::end(printed), nearest, std::chars_format::scientific, precision...);
        return error == std::errc{} && decimal_number::parse({printed, end}) == number;
    };
    return prints_the_same() || prints_the_same(static_cast<int>(count - 1));
}

std::optional<int> take_fixed_digits(scanner& text, std::size_t count) {
    if (scanner{text.rest}.digits().size() < count) return {};
    return sdk::broker::number_in<int>(text.take(count));
}

// HH, HH:MM or HH:MM:SS, also without the colons.
std::optional<std::chrono::seconds> take_clock(scanner& text) {
    const std::optional<int> hours = take_fixed_digits(text, 2);
    text.skip(":");
    const int minutes = take_fixed_digits(text, 2).value_or(0);
    text.skip(":");
    const int seconds = take_fixed_digits(text, 2).value_or(0);
    if (!hours || *hours > 24 || minutes > 59 || seconds > 60) return {};
    return std::chrono::seconds(*hours * 3600 + minutes * 60 + seconds);
}

std::string zero_padded(std::int64_t number, std::size_t width) {
    const std::string digits = std::to_string(number);
    return std::string(width - std::min(width, digits.size()), '0') + digits;
}

std::string iso_date(std::chrono::year_month_day date) {
    return sdk::join(zero_padded(static_cast<int>(date.year()), 4), '-', zero_padded(static_cast<unsigned>(date.month()), 2), '-',
                     zero_padded(static_cast<unsigned>(date.day()), 2));
}

}  // namespace

std::optional<decimal_number> decimal_number::parse(std::string_view text) {
    scanner input{text};
    input.skip_spaces();
    decimal_number number;
    number.is_negative = input.rest.starts_with('-');
    input.skip_one_of("+-");
    number.digits = input.digits();
    number.exponent = std::ssize(number.digits);
    if (input.skip(".")) number.digits += input.digits();
    if (input.skip_one_of("eE")) {
        const std::int64_t sign = input.rest.starts_with('-') ? -1 : 1;
        input.skip_one_of("+-");
        const auto power = sdk::broker::number_in<std::int32_t>(input.digits());
        if (!power) return {};
        number.exponent += sign * *power;
    }
    input.skip_spaces();
    if (number.digits.empty() || !input.rest.empty()) return {};
    const std::size_t zeros = number.digits.find_first_not_of('0');
    if (zeros == std::string::npos) return decimal_number{};
    number.digits.erase(number.digits.find_last_not_of('0') + 1).erase(0, zeros);
    number.exponent -= static_cast<std::int64_t>(zeros);
    return number;
}

std::optional<std::string> decimal_number::integer_text() const {
    constexpr std::int64_t max_digits = 20;
    if (scale() > 0 || exponent > max_digits) return {};
    if (digits.empty()) return "0";
    return (is_negative ? "-" : "") + digits + std::string(static_cast<std::size_t>(-scale()), '0');
}

bool decimal_number::survives_as_real(std::int64_t bits) const {
    return bits == 32 ? survives_as<float>(*this) : survives_as<double>(*this);
}

std::optional<date_time> date_time::parse(std::string_view text) {
    scanner input{text};
    input.skip_spaces();
    const int year = take_fixed_digits(input, 4).value_or(0);
    input.skip_one_of("-/");
    const int month = take_fixed_digits(input, 2).value_or(0);
    input.skip_one_of("-/");
    const std::chrono::year_month_day date = std::chrono::year(year) / month / take_fixed_digits(input, 2).value_or(0);
    if (!date.ok()) return {};
    date_time result{date};
    if (input.rest.empty()) return result;

    const auto time_of_day = input.skip_one_of("Tt _") ? take_clock(input) : std::nullopt;
    if (!time_of_day) return {};
    result.time = *time_of_day;
    if (input.skip(".")) result.fraction = input.digits();
    input.skip_spaces();
    const int sign = input.rest.starts_with('-') ? -1 : 1;
    if (input.skip_one_of("+-")) {
        const auto distance = take_clock(input);
        if (!distance) return {};
        result.offset = sign * *distance;
    } else if (input.skip_one_of("Zz") || input.skip("UTC") || input.skip("GMT")) {
        result.offset = std::chrono::seconds(0);
    }
    input.skip_spaces();
    if (!input.rest.empty()) return {};
    return result;
}

std::string date_time::utc_text() const {
    const std::chrono::sys_seconds moment = day + time - offset.value_or(std::chrono::seconds(0));
    const auto midnight = std::chrono::floor<std::chrono::days>(moment);
    const std::chrono::hh_mm_ss clock(moment - midnight);
    return sdk::join(iso_date(midnight), ' ', zero_padded(clock.hours().count(), 2), ':', zero_padded(clock.minutes().count(), 2), ':',
                     zero_padded(clock.seconds().count(), 2), fraction.empty() ? "" : ".", fraction);
}

std::int64_t fraction_digits(std::string_view text) noexcept {
    const std::size_t point = text.find('.', text.find(':'));
    if (point == std::string_view::npos) return 0;
    const std::size_t count = scanner{text.substr(point + 1)}.digits().find_last_not_of('0') + 1;
    return static_cast<std::int64_t>(count);
}

bool begins_with_year(std::string_view text) noexcept {
    scanner input{text};
    input.skip_spaces();
    const std::size_t count = input.digits().size();
    return count == 8 || count == 14 || (count >= 4 && input.skip_one_of("-/."));
}

bool is_zero_date(std::string_view text) noexcept {
    return text.size() >= 10 && text[4] == '-' && (text.starts_with("0000") || text.substr(5, 3) == "00-" || text.substr(7, 3) == "-00");
}

std::optional<std::string> reordered_date(std::string_view text, std::string_view order) {
    scanner input{text};
    input.skip_spaces();
    std::array<std::string_view, 3> parts;
    for (std::size_t i = 0; i < std::size(parts); ++i) {
        if (i > 0 && !input.skip_one_of("./- ")) return {};
        parts[i] = input.digits();
        if (parts[i].empty() || parts[i].size() > (order[i] == 'y' ? 4U : 2U)) return {};
    }
    const auto number_of = [&](char part) { return sdk::broker::number_in<int>(parts.at(order.find(part))).value_or(0); };
    int year = number_of('y');
    if (parts.at(order.find('y')).size() <= 2) year += year < 70 ? 2000 : 1900;  // as both servers do
    const std::chrono::year_month_day date = std::chrono::year(year) / number_of('m') / number_of('d');
    if (!date.ok()) return {};
    return iso_date(date).append(input.rest);
}

std::string unsigned_word(std::string_view text) { return lower_case(text.substr(std::min(text.find_first_not_of(" +-"), text.size()))); }

bool is_bit_string(std::string_view text) noexcept { return text.find_first_not_of("01") == std::string_view::npos; }

std::optional<std::uint64_t> bits_in_base64(std::string_view text) {
    std::string bytes;
    if (!sdk::broker::decode_base64(text, bytes) || bytes.size() > sizeof(std::uint64_t)) return {};
    std::uint64_t number = 0;
    for (const char byte : bytes) number = number << 8 | static_cast<unsigned char>(byte);
    return number;
}

std::int64_t text_length(std::string_view utf8) noexcept {
    return std::ranges::count_if(utf8, [](char c) { return (c & 0xc0) != 0x80; });
}

}  // namespace mqb::sqlx
