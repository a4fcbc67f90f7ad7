#include "logical_types.hpp"

#include <algorithm>
#include <charconv>
#include <chrono>

namespace mqb::schema_registry::avro {

namespace {

constexpr std::int64_t seconds_per_day = 86400;
constexpr std::int64_t first_day = -719162, last_day = 2932896;  // 0001-01-01 and 9999-12-31

std::int64_t power_of_ten(int exponent) noexcept {
    std::int64_t power = 1;
    while (exponent-- > 0) power *= 10;
    return power;
}

bool is_negative(std::string_view bytes) noexcept { return !bytes.empty() && (static_cast<unsigned char>(bytes[0]) & 0x80) != 0; }

void negate(std::string& bytes) noexcept {
    unsigned carry = 1;
    for (auto byte = bytes.rbegin(); byte != bytes.rend(); ++byte) {
        carry += 0xffU ^ static_cast<unsigned char>(*byte);
        *byte = static_cast<char>(carry);
        carry >>= 8;
    }
}

// The digits of the number times 10^scale, without leading zeros.
std::optional<std::string> unscaled_digits(const type& of, std::string_view number) {
    int exponent = 0;
    if (const std::size_t e = number.find_first_of("eE"); e != std::string_view::npos) {
        const std::string_view text = number.substr(e + (number.substr(e + 1).starts_with('+') ? 2 : 1));
        const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), exponent);
        if (error != std::errc() || end != text.data() + text.size()) return {};
        number = number.substr(0, e);
    }
    const std::size_t point = std::min(number.find('.'), number.size());
    const std::string_view fraction = number.substr(std::min(point + 1, number.size()));
    std::string digits = std::string(number.substr(0, point)).append(fraction);
    if (digits.empty() || digits.find_first_not_of("0123456789") != std::string::npos) return {};
    digits.erase(0, digits.find_first_not_of('0'));
    if (digits.empty()) return digits;
    const std::int64_t size = std::ssize(digits) + exponent + of.scale - std::ssize(fraction);
    if (size <= 0 || size > of.precision || digits.find_first_not_of('0', static_cast<std::size_t>(size)) != std::string::npos) return {};
    digits.resize(static_cast<std::size_t>(size), '0');
    return digits;
}

void append_digits(std::string& to, std::int64_t value, int count, char next) {
    const std::string digits = std::to_string(value + power_of_ten(count));
    to.append(digits, 1) += next;
}

std::int64_t floor_divide(std::int64_t& value, std::int64_t by) noexcept {
    const std::int64_t remainder = (value % by + by) % by;
    value = value / by - (value % by < 0 ? 1 : 0);
    return remainder;
}

// After a mismatch, everything reads as 0.
class time_reader {
public:
    explicit time_reader(std::string_view text) noexcept : rest_(text) {}

    bool take(std::string_view any_of) noexcept {
        const bool matches = !rest_.empty() && any_of.find(rest_[0]) != std::string_view::npos;
        if (matches) rest_.remove_prefix(1);
        return matches;
    }
    void expect(std::string_view any_of) noexcept { is_good_ = take(any_of) && is_good_; }
    std::int64_t day() noexcept {
        const std::chrono::year year(number(4, 9999));
        expect("-");
        const std::chrono::month month(static_cast<unsigned>(number(2, 12)));
        expect("-");
        const std::chrono::year_month_day date(year, month, std::chrono::day(static_cast<unsigned>(number(2, 31))));
        is_good_ = is_good_ && date.ok();
        return is_good_ ? std::chrono::sys_days(date).time_since_epoch().count() : 0;
    }
    // HH:MM, in seconds.
    std::int64_t hours_and_minutes() noexcept {
        const std::int64_t hours = number(2, 23);
        expect(":");
        return (hours * 60 + number(2, 59)) * 60;
    }
    std::int64_t second_of_day() noexcept {
        const std::int64_t start = hours_and_minutes();
        expect(":");
        return start + number(2, 59);
    }
    std::int64_t fraction(int scale) noexcept {
        if (!take(".")) return 0;
        std::int64_t value = 0;
        int count = 0;
        for (; count < scale && has_digit(); ++count) value = value * 10 + number(1, 9);
        is_good_ = is_good_ && count != 0;
        while (take("0")) {}
        return value * power_of_ten(scale - count);
    }
    std::int64_t offset() noexcept {
        if (take("Zz")) return 0;
        if (take("-")) return -hours_and_minutes();
        expect("+");
        return hours_and_minutes();
    }
    [[nodiscard]] bool is_complete() const noexcept { return is_good_ && rest_.empty(); }

private:
    [[nodiscard]] bool has_digit() const noexcept { return !rest_.empty() && rest_[0] >= '0' && rest_[0] <= '9'; }
    int number(int digits, int largest) noexcept {
        int value = 0;
        for (; digits > 0 && has_digit(); --digits, rest_.remove_prefix(1)) value = value * 10 + (rest_[0] - '0');
        is_good_ = is_good_ && digits == 0 && value <= largest;
        return is_good_ ? value : 0;
    }

    std::string_view rest_;
    bool is_good_ = true;
};

}  // namespace

void append_decimal(std::string& to, const type& of, std::string_view bytes) {
    constexpr std::size_t max_bytes = 512;
    if (bytes.size() > max_bytes) throw invalid("a decimal is longer than 512 bytes");
    std::string magnitude(bytes), digits;
    if (is_negative(bytes)) negate(magnitude), to += '-';
    const auto scale = static_cast<std::size_t>(of.scale);
    while (digits.size() <= scale || magnitude.find_first_not_of('\0') != std::string::npos) {
        unsigned remainder = 0;
        for (char& byte : magnitude) {
            remainder = remainder << 8 | static_cast<unsigned char>(byte);
            byte = static_cast<char>(remainder / 10);
            remainder %= 10;
        }
        digits += static_cast<char>('0' + remainder);
    }
    if (scale != 0) digits.insert(scale, 1, '.');
    to.append(digits.rbegin(), digits.rend());
}

std::optional<std::string> decimal_bytes(const type& of, std::string_view number) {
    const bool has_minus = number.starts_with('-');
    const std::optional<std::string> digits = unscaled_digits(of, number.substr(has_minus ? 1 : 0));
    if (!digits) return {};
    std::string bytes(digits->size() / 2 + 2, '\0');
    for (const char digit : *digits) {
        auto carry = static_cast<unsigned>(digit - '0');
        for (auto byte = bytes.rbegin(); byte != bytes.rend(); ++byte) {
            carry += 10U * static_cast<unsigned char>(*byte);
            *byte = static_cast<char>(carry);
            carry >>= 8;
        }
    }
    if (has_minus) negate(bytes);
    const char sign = bytes[0];
    while (bytes.size() > 1 && bytes[0] == sign && is_negative(std::string_view(bytes).substr(1)) == is_negative(bytes)) bytes.erase(0, 1);
    if (of.kind == kind::bytes) return bytes;
    if (std::ssize(bytes) > of.size) return {};
    return bytes.insert(0, static_cast<std::size_t>(of.size) - bytes.size(), sign);
}

void append_temporal(std::string& to, const type& of, std::int64_t value) {
    std::int64_t day = value;
    const std::int64_t fraction = floor_divide(day, power_of_ten(of.scale));
    const std::int64_t second = of.logical == meaning::date ? 0 : floor_divide(day, seconds_per_day);
    if (of.logical == meaning::time ? day != 0 : day < first_day || day > last_day) {
        to += std::to_string(value);
        return;
    }
    to += '"';
    if (of.logical != meaning::time) {
        const std::chrono::year_month_day date{std::chrono::sys_days(std::chrono::days(day))};
        append_digits(to, static_cast<int>(date.year()), 4, '-');
        append_digits(to, static_cast<unsigned>(date.month()), 2, '-');
        append_digits(to, static_cast<unsigned>(date.day()), 2, of.logical == meaning::date ? '"' : 'T');
    }
    if (of.logical == meaning::date) return;
    append_digits(to, second / 3600, 2, ':');
    append_digits(to, second / 60 % 60, 2, ':');
    append_digits(to, second % 60, 2, '.');
    append_digits(to, fraction, of.scale, of.logical == meaning::timestamp ? 'Z' : '"');
    if (of.logical == meaning::timestamp) to += '"';
}

std::optional<std::int64_t> temporal_value(const type& of, std::string_view text) {
    time_reader in(text);
    const std::int64_t day = of.logical == meaning::time ? 0 : in.day();
    if (of.logical == meaning::date) return in.is_complete() ? std::optional(day) : std::nullopt;
    if (of.logical != meaning::time) in.expect("Tt ");
    std::int64_t second = day * seconds_per_day + in.second_of_day();
    std::int64_t fraction = in.fraction(of.scale), value = 0;
    if (of.logical == meaning::timestamp) second -= in.offset();
    if (second < 0) ++second, fraction -= power_of_ten(of.scale);  // so that the product cannot overflow where the sum does not
    if (!in.is_complete() || __builtin_mul_overflow(second, power_of_ten(of.scale), &value) ||
        __builtin_add_overflow(value, fraction, &value))
        return {};
    return value;
}

std::string with_full_offset(std::string timestamp) {
    constexpr std::size_t end_of_seconds = 19;
    const std::size_t sign = timestamp.find_first_of("+-", end_of_seconds);
    if (sign == std::string::npos) return timestamp;
    if (timestamp.size() - sign == 3) timestamp += "00";
    if (timestamp.size() - sign == 5) timestamp.insert(sign + 3, 1, ':');
    if (timestamp[sign - 1] == ' ') timestamp.erase(sign - 1, 1);
    return timestamp;
}

std::string temporal_problem(const type& of, const std::string& text) {
    if (of.logical == meaning::date) return "it must be a date such as 2026-01-02";
    std::string whole = with_full_offset(text);
    const std::size_t point = std::min(whole.find('.'), whole.size());
    const std::size_t end = std::min(whole.find_first_not_of("0123456789", point + 1), whole.size());
    whole.erase(point, end - point);
    const bool is_too_fine = end - point > static_cast<std::size_t>(of.scale) + 1;
    if (is_too_fine && temporal_value(of, whole))
        return "its seconds have more than " + std::to_string(of.scale) + " decimal places, and would be rounded";
    if (of.logical == meaning::time) return "it must be a time such as 03:04:05";
    if (of.logical == meaning::local_timestamp)
        return "it must be a time in the type's range, without an offset, such as 2026-01-02T03:04:05";
    if (temporal_value(of, whole + 'Z')) return "it has no offset from UTC, such as Z or +02:00";
    return "it must be a time in the type's range, such as 2026-01-02T03:04:05Z";
}

std::optional<std::int64_t> whole_number(std::string_view number) {
    type integer;
    integer.precision = 19;
    const bool has_minus = number.starts_with('-');
    const std::optional<std::string> digits = unscaled_digits(integer, number.substr(has_minus ? 1 : 0));
    if (!digits) return {};
    const std::string text = (has_minus ? "-0" : "0") + *digits;
    std::int64_t value = 0;
    if (std::from_chars(text.data(), text.data() + text.size(), value).ec != std::errc()) return {};
    return value;
}

}  // namespace mqb::schema_registry::avro
