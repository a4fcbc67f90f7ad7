#include "logical_types.hpp"

#include <mqb/base/decimal.hpp>
#include <mqb/base/time_printer.hpp>
#include <mqb/base/time_scanner.hpp>
#include <mqb/base/twos_complement.hpp>

#include <array>
#include <cmath>
#include <limits>

namespace mqb::schema_registry::avro {

namespace {

constexpr std::int64_t first_day = base::days_of({1, 1, 1}), last_day = base::days_of({9999, 12, 31});

// Nothing unless the number × 10^scale is an integer of at most `precision` digits.
std::optional<base::decimal_digits> digits_within(std::string_view text, std::int64_t precision, std::int64_t scale) {
    const auto number = base::scan_number(text);
    if (!number) return {};
    const base::decimal_digits digits = number->digits();
    if (!digits.is_zero() && (!digits.is_exact_at(scale) || digits.whole_digits() + scale > precision)) return {};
    return digits;
}

// Whether a text that the scanner accepts has the form of RFC 3339, or of its part that the type has. The separators show that.
bool is_rfc3339(const type& of, std::string_view text) noexcept {
    if (of.logical != meaning::time) {
        if (text.size() < 10 || text[4] != '-' || text[7] != '-' || !base::is_digit(text[9])) return false;
        if (text.size() == 10) return of.logical == meaning::date;
        if (of.logical == meaning::date || text[10] == '_') return false;
        text.remove_prefix(11);
    }
    const bool has_clock = text.size() >= 8 && base::is_digit(text[0]) && text[2] == ':' && text[5] == ':' && base::is_digit(text[7]);
    if (!has_clock || !base::is_digit(text[4]) || text.starts_with("24")) return false;
    text.remove_prefix(8);
    if (base::take_character(text, '.')) base::take_digits(text);
    const bool has_full_offset = text.size() == 6 && (text[0] == '+' || text[0] == '-') && text[3] == ':';
    return text.empty() || text == "Z" || text == "z" || has_full_offset;
}

base::scanned_time scan_temporal(const type& of, std::string_view text) noexcept {
    return of.logical == meaning::time ? base::scan_time_of_day(text) : base::scan_time(text);
}

// It ignores the precision. No count of ticks stands for a leap second.
std::optional<std::int64_t> value_of_time(const type& of, const base::scanned_time& time, bool takes_any_year = false) noexcept {
    if (!time || time.is_leap_second || time.offset.has_value() != (of.logical == meaning::timestamp)) return {};
    if (!takes_any_year && (time.days < base::days_of({0, 1, 1}) || time.days > last_day)) return {};
    if (of.logical == meaning::date) return time.has_clock ? std::nullopt : std::optional(time.days);
    if (of.logical == meaning::time && time.second_of_day == base::seconds_per_day) return {};
    return time.utc_ticks(of.scale);
}

constexpr int max_float_digits = 40;

// Without a precision, it compares the shortest form.
bool is_printed_as(const base::decimal_digits& digits, auto value, auto... precision) {
    std::array<char, max_float_digits + 10> printed{};
    const auto result = std::to_chars(printed.data(), printed.data() + printed.size(), value, std::chars_format::scientific, precision...);
    return base::scan_number(std::string_view(printed.data(), result.ptr))->digits() == digits;
}

}  // namespace

void append_decimal(std::string& to, const type& of, std::string_view bytes) {
    constexpr std::size_t max_bytes = 512;
    if (bytes.size() > max_bytes) throw invalid("a decimal is longer than 512 bytes");
    base::append_scaled(to, base::twos_complement_text(bytes), of.scale);
}

std::optional<std::string> decimal_bytes(const type& of, std::string_view number) {
    const auto digits = digits_within(number, of.precision, of.scale);
    if (!digits) return {};
    std::string unscaled;
    digits->append_unscaled(unscaled, of.scale);
    std::string bytes;
    base::append_twos_complement(bytes, unscaled, digits->is_negative);
    if (of.kind == kind::bytes) return bytes;
    if (std::ssize(bytes) > of.size) return {};
    return bytes.insert(0, static_cast<std::size_t>(of.size) - bytes.size(), digits->is_negative ? '\xff' : '\0');
}

void append_temporal(std::string& to, const type& of, std::int64_t value) {
    const auto [whole, fraction] = base::floor_divide(value, base::power_of_ten(of.scale));
    const auto [day, second] = base::floor_divide(whole, of.logical == meaning::date ? 1 : base::seconds_per_day);
    if (of.logical == meaning::time ? day != 0 : day < first_day || day > last_day) {
        to += std::to_string(value);
        return;
    }
    to += '"';
    if (of.logical != meaning::time) base::append_date(to, base::date_of(day));
    if (of.logical != meaning::date) {
        if (of.logical != meaning::time) to += 'T';
        base::append_clock(to, second);
        base::append_fraction(to, fraction, of.scale, of.scale);
    }
    to += of.logical == meaning::timestamp ? "Z\"" : "\"";
}

std::optional<std::int64_t> temporal_value(const type& of, std::string_view text, bool is_lenient) {
    const base::scanned_time time = scan_temporal(of, text);
    if (!time || !time.is_exact_at(of.scale) || (!is_lenient && !is_rfc3339(of, text))) return {};
    return value_of_time(of, time);
}

std::optional<std::int64_t> temporal_value_in_any_year(const type& of, std::string_view text) {
    const bool has_infinities = of.logical != meaning::time && of.scale < 9;  // in nanoseconds, the limits are times in 1677 and 2262
    if (has_infinities && text == "infinity") return of.logical == meaning::date ? INT32_MAX : INT64_MAX;
    if (has_infinities && text == "-infinity") return of.logical == meaning::date ? INT32_MIN : INT64_MIN;
    const base::scanned_time time = scan_temporal(of, text);
    return time.is_exact_at(of.scale) ? value_of_time(of, time, true) : std::nullopt;
}

std::string temporal_problem(const type& of, const std::string& text) {
    base::scanned_time time = scan_temporal(of, text);
    const std::string note = time || time.position == 0 ? "" : " (" + time.fault() + ')';
    if (of.logical == meaning::date) return "it must be a date such as 2026-01-02" + note;
    if (!time.is_exact_at(of.scale) && value_of_time(of, time))
        return "its seconds have more than " + std::to_string(of.scale) + " decimal places, and would be rounded";
    if (of.logical == meaning::time) return "it must be a time such as 03:04:05" + note;
    if (of.logical == meaning::local_timestamp)
        return "it must be a time in the type's range, without an offset, such as 2026-01-02T03:04:05" + note;
    time.offset = time.offset.value_or(0);
    if (value_of_time(of, time)) return "it has no offset from UTC, such as Z or +02:00";
    return "it must be a time in the type's range, such as 2026-01-02T03:04:05Z" + note;
}

std::optional<std::int64_t> whole_number(std::string_view number) {
    if (const auto integer = base::parse_integer<std::int64_t>(number)) return integer;
    const auto digits = digits_within(number, 19, 0);
    if (!digits) return {};
    std::string text = digits->is_negative ? "-0" : "0";
    digits->append_unscaled(text, 0);
    return base::parse_integer<std::int64_t>(text);
}

template <class Float>
std::optional<Float> exact_float(std::string_view text) {
    const auto number = base::scan_number(text);
    if (number) base::take_character(text, '+');
    Float value = 0;
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value);
    if (error != std::errc() || end != text.data() + text.size()) return {};
    if (!number) return value;  // NaN or an infinity
    const base::decimal_digits digits = number->digits();
    if (digits.size() <= std::numeric_limits<Float>::digits10 && std::isnormal(value)) return value;
    if (is_printed_as(digits, value)) return value;
    if (digits.size() <= max_float_digits && is_printed_as(digits, value, static_cast<int>(digits.size()) - 1)) return value;
    return {};
}

template std::optional<float> exact_float(std::string_view text);
template std::optional<double> exact_float(std::string_view text);

}  // namespace mqb::schema_registry::avro
