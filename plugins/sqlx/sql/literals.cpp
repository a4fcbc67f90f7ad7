#include "literals.hpp"

#include "scanner.hpp"

#include <mqb/base/time_printer.hpp>
#include <mqb/base/utf8.hpp>
#include <mqb/sdk/broker/values.hpp>

#include "value.hpp"

#include <array>
#include <charconv>
#include <limits>

namespace mqb::sqlx {

namespace {

constexpr std::string_view literal_blanks = " \t\n\v\f\r";

template <class Real>
bool survives_as(const base::decimal_digits& number) {
    using limits = std::numeric_limits<Real>;
    if (number.size() <= limits::digits10 && std::abs(number.whole_digits()) < -limits::min_exponent10) return true;
    const std::string text = sdk::join(number.is_negative ? "-0." : "0.", number.head, number.tail, 'e', number.whole_digits());
    Real nearest = 0;
    if (std::from_chars(text.data(), text.data() + text.size(), nearest).ec != std::errc{}) return false;
    const auto prints_the_same = [&](auto... precision) {
        char printed[128];
        const auto [end, error] = std::to_chars(printed, std::end(printed), nearest, std::chars_format::scientific, precision...);
        return error == std::errc{} && parse_decimal({printed, end}) == number;
    };
    return prints_the_same() || prints_the_same(static_cast<int>(number.size() - 1));
}

bool is_before_common_era(std::string_view text) noexcept {
    const std::string_view trimmed = base::trim(text, literal_blanks);
    return trimmed.size() > 2 && base::equals_ignoring_case(trimmed.substr(trimmed.size() - 2), "BC");
}

}  // namespace

std::optional<base::decimal_digits> parse_decimal(std::string_view text) {
    const std::optional<base::scanned_number> number = base::scan_number(base::trim(text, literal_blanks));
    if (!number || std::abs(number->exponent) > INT32_MAX) return {};
    return number->digits();
}

std::string integer_text(const base::decimal_digits& number) {
    if (number.is_zero()) return "0";
    std::string text = number.is_negative ? "-" : "";
    number.append_unscaled(text, 0);
    return text;
}

bool survives_as_real(const base::decimal_digits& number, std::int64_t bits) {
    return bits == 32 ? survives_as<float>(number) : survives_as<double>(number);
}

base::scanned_time scan_sql_time(std::string_view text) {
    const base::scanned_time time = base::scan_time(text);
    if (time || !text.substr(0, time.position).ends_with('.')) return time;
    const std::string without_point = std::string(text).erase(time.position - 1, 1);
    const base::scanned_time whole = base::scan_time(without_point);
    return whole && whole.fraction.empty() ? whole : time;
}

std::optional<base::scanned_time> parse_time(std::string_view text) {
    constexpr std::int64_t first_day = base::days_of({0, 1, 1}), last_day = base::days_of({9999, 12, 31});
    const base::scanned_time time = scan_sql_time(text);
    if (!time || time.days < first_day || time.days > last_day || (time.offset && !time.has_clock)) return {};
    if (is_before_common_era(text)) return {};
    return time;
}

std::string utc_text(const base::scanned_time& time) {
    std::string text;
    base::append_date_time(text, time.utc_seconds(), ' ');
    if (!time.fraction.empty()) text.append(".").append(time.fraction);
    return text;
}

std::string calendar_fault(std::string_view text) {
    const base::scanned_time time = base::scan_time(text);
    // The scanner stops at the name of a zone, and would look up the day in the wrong era.
    return !time && time.problem == base::no_such_day && !is_before_common_era(text) ? time.fault() : "";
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

reordered_date reorder_date(std::string_view text, std::string_view order) {
    scanner input{text};
    input.skip_spaces();
    std::array<std::string_view, 3> parts;
    for (std::size_t i = 0; i < std::size(parts); ++i) {
        if (i > 0 && !input.skip_one_of("./- ")) return {};
        parts[i] = input.digits();
        if (parts[i].empty() || parts[i].size() > (order[i] == 'y' ? 4U : 2U)) return {};
    }
    const auto digits_of = [&](char part) { return parts.at(order.find(part)); };
    const auto number_of = [&](char part) { return base::parse_integer<int>(digits_of(part)).value_or(0); };
    base::civil_date date{number_of('y'), number_of('m'), number_of('d')};
    if (digits_of('y').size() <= 2) date.year += date.year < 70 ? 2000 : 1900;  // as both servers do
    if (date.month < 1 || date.month > 12) return {};
    if (!base::is_in_calendar(date)) return {{}, sdk::join(base::no_such_day, " at character ", digits_of('d').data() - text.data() + 1)};
    reordered_date result;
    base::append_date(result.text, date);
    result.text += input.rest;
    return result;
}

std::string unsigned_word(std::string_view text) { return lower_case(text.substr(std::min(text.find_first_not_of(" +-"), text.size()))); }

bool is_bit_string(std::string_view text) noexcept { return text.find_first_not_of("01") == std::string_view::npos; }

std::optional<std::uint64_t> bits_in_base64(std::string_view text) {
    std::string bytes;
    if (!sdk::broker::decode_base64(text, bytes) || bytes.size() > sizeof(std::uint64_t)) return {};
    return number_of_bits(bytes);
}

std::int64_t text_length(std::string_view utf8) noexcept { return static_cast<std::int64_t>(base::count_characters(utf8)); }

}  // namespace mqb::sqlx
