// Prints the binary forms of numbers and times as the server does. Errors: unreadable.
#pragma once

#include "bytes.hpp"

#include <charconv>

namespace mqb::sqlx::binlog {

// Pads with zeros to `digits`.
template <class Integer>
void append_integer(std::string& to, Integer number, std::size_t digits = 0) {
    char text[24];
    const auto size = static_cast<std::size_t>(std::to_chars(text, std::end(text), number).ptr - text);
    if (size < digits) to.append(digits - size, '0');
    to.append(text, size);
}

// The fewest digits that give the same number again.
void append_real(std::string& to, float number);
void append_real(std::string& to, double number);
void append_decimal(std::string& to, byte_reader& input, std::size_t precision, std::size_t scale);

void append_date(std::string& to, std::uint64_t year, std::uint64_t month, std::uint64_t day);
// From its lowest bit, a packed time has 24 bits of microseconds, 6 of seconds, 6 of minutes, and the hours. A packed datetime has
// 5 bits of hours, 5 of the day, and 13 * year + month. `scale` is at most 6.
void append_packed_time(std::string& to, std::uint64_t packed, std::size_t scale);
void append_packed_date(std::string& to, std::uint64_t packed);
void append_packed_datetime(std::string& to, std::uint64_t packed, std::size_t scale);

// These read the value of a column. A timestamp is printed in UTC.
void append_time(std::string& to, byte_reader& input, std::size_t scale);
void append_datetime(std::string& to, byte_reader& input, std::size_t scale);
void append_timestamp(std::string& to, byte_reader& input, std::size_t scale);

}  // namespace mqb::sqlx::binlog
