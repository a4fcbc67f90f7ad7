#include "scalars.hpp"

#include <mqb/base/time_printer.hpp>

#include <cmath>

namespace mqb::sqlx::binlog {

namespace {

std::uint64_t microseconds_per_tick(std::size_t scale) {
    return static_cast<std::uint64_t>(base::power_of_ten(6 - static_cast<int>(scale)));
}

// The server uses an exponent for whole numbers from 1e15, and below 1e-15.
template <class Real>
void append_shortest(std::string& to, Real number) {
    require_valid(std::isfinite(number), "floating-point number");
    if (std::signbit(number)) to += '-';
    char buffer[32];
    const std::string text(buffer, std::to_chars(buffer, std::end(buffer), std::abs(number), std::chars_format::scientific).ptr);
    const std::string mantissa = text.substr(0, text.find('e'));
    const int exponent = std::stoi(text.substr(mantissa.size() + 1));
    std::string digits = mantissa;
    std::erase(digits, '.');
    const auto distance = static_cast<std::size_t>(std::abs(exponent));
    if (exponent < 0 && exponent >= -15)
        to.append("0.").append(distance - 1, '0').append(digits);
    else if (exponent >= 0 && digits.size() > distance + 1)
        to += digits.insert(distance + 1, ".");
    else if (exponent >= 0 && exponent < 15)
        to.append(digits).append(distance + 1 - digits.size(), '0');
    else
        to += sdk::join(mantissa, 'e', exponent);
}

// A fraction has one byte for each two digits.
std::size_t fraction_size(std::size_t scale) { return (scale + 1) / 2; }
std::uint64_t fraction_unit_us(std::size_t scale) { return microseconds_per_tick(2 * fraction_size(scale)); }
std::uint64_t read_microseconds(byte_reader& input, std::size_t scale) { return input.big(fraction_size(scale)) * fraction_unit_us(scale); }

}  // namespace

// The shortest text of the largest FLOAT is above it, and a server would refuse that.
void append_real(std::string& to, float number) {
    if (std::abs(number) == std::numeric_limits<float>::max()) return append_shortest(to, double{number});
    append_shortest(to, number);
}

void append_real(std::string& to, double number) { append_shortest(to, number); }

// Groups of nine digits, counted from the point, take four bytes. The first bit is inverted, and so is all of a negative number.
void append_decimal(std::string& to, byte_reader& input, std::size_t precision, std::size_t scale) {
    static constexpr std::size_t group_sizes[] = {0, 1, 1, 2, 2, 3, 3, 4, 4, 4};
    require_valid(precision > 0 && scale <= precision, "decimal precision");
    const std::size_t whole = precision - scale;
    std::string bytes(input.bytes(whole / 9 * 4 + group_sizes[whole % 9] + scale / 9 * 4 + group_sizes[scale % 9]));
    const bool is_negative = !has_bit(bytes, 7);
    bytes[0] = static_cast<char>(bytes[0] ^ 0x80);
    if (is_negative) {
        for (char& byte : bytes) byte = static_cast<char>(~byte);
        to += '-';
    }
    byte_reader groups(bytes);
    const auto append_group = [&](std::size_t digits) { append_integer(to, groups.big(group_sizes[digits]), digits); };
    const std::size_t begin = to.size();
    append_group(whole % 9);  // an empty group gives "0"
    for (std::size_t i = 0; i < whole / 9; ++i) append_group(9);
    to.erase(begin, std::min(to.find_first_not_of('0', begin), to.size() - 1) - begin);
    if (scale > 0) to += '.';
    for (std::size_t i = 0; i < scale / 9; ++i) append_group(9);
    if (scale % 9 > 0) append_group(scale % 9);
}

void append_date(std::string& to, std::uint64_t year, std::uint64_t month, std::uint64_t day) {
    base::append_date(to, {static_cast<std::int64_t>(year), static_cast<int>(month), static_cast<int>(day)});
}

void append_packed_time(std::string& to, std::uint64_t packed, std::size_t scale) {
    append_integer(to, packed >> 36, 2);
    to += ':';
    append_integer(to, packed >> 30 & 63, 2);
    to += ':';
    append_integer(to, packed >> 24 & 63, 2);
    if (scale == 0) return;
    to += '.';
    append_integer(to, (packed & 0xffffff) / microseconds_per_tick(scale), scale);
}

void append_packed_date(std::string& to, std::uint64_t packed) {
    const std::uint64_t months = packed >> 46 & 0x1ffff;
    append_date(to, months / 13, months % 13, packed >> 41 & 31);
}

void append_packed_datetime(std::string& to, std::uint64_t packed, std::size_t scale) {
    append_packed_date(to, packed);
    to += ' ';
    append_packed_time(to, packed % (std::uint64_t{1} << 41), scale);
}

// The time and its fraction form one number, which is stored with an offset of half its range.
void append_time(std::string& to, byte_reader& input, std::size_t scale) {
    const std::uint64_t second = std::uint64_t{1} << (8 * fraction_size(scale));
    const std::uint64_t zero = 0x800000 * second;
    const std::uint64_t stored = input.big(3 + fraction_size(scale));
    const std::uint64_t magnitude = stored < zero ? zero - stored : stored - zero;
    if (stored < zero) to += '-';
    append_packed_time(to, (magnitude / second) << 24 | (magnitude % second) * fraction_unit_us(scale), scale);
}

void append_datetime(std::string& to, byte_reader& input, std::size_t scale) {
    const std::uint64_t whole = input.big(5);
    append_packed_datetime(to, whole << 24 | read_microseconds(input, scale), scale);
}

void append_timestamp(std::string& to, byte_reader& input, std::size_t scale) {
    const std::uint64_t seconds = input.big(4);
    const std::uint64_t microseconds = read_microseconds(input, scale);
    if (seconds == 0 && microseconds == 0) return append_packed_datetime(to, 0, scale);
    base::append_date(to, base::date_of(static_cast<std::int64_t>(seconds) / base::seconds_per_day));
    to += ' ';
    append_packed_time(to, (seconds / 3600 % 24) << 36 | (seconds / 60 % 60) << 30 | (seconds % 60) << 24 | microseconds, scale);
}

}  // namespace mqb::sqlx::binlog
