#include "value_text.hpp"

#include "types/infinity.hpp"

#include <mqb/base/decimal.hpp>
#include <mqb/base/time_printer.hpp>
#include <mqb/base/twos_complement.hpp>
#include <mqb/sdk/broker/values.hpp>
#include <mqb/sdk/status.hpp>

#include <algorithm>

namespace mqb::changes {

namespace {

// ISO 8601 has a year 0, which is 1 BC.
std::string with_year(std::int64_t year, std::string_view rest) {
    std::string text;
    base::append_padded(text, year > 0 ? year : 1 - year, 4);
    return text.append(rest).append(year > 0 ? "" : " BC");
}

std::string calendar_text(std::int64_t days, std::string_view time) {
    base::civil_date date = base::date_of(days);
    const bool is_bc = date.year <= 0;
    if (is_bc) date.year = 1 - date.year;
    std::string text;
    base::append_date(text, date);
    return text.append(time).append(is_bc ? " BC" : "");
}

}  // namespace

std::string decimal_text(std::string_view unscaled, std::int64_t scale) {
    constexpr std::size_t max_bytes = 61'231;  // 131,072 digits before the point and 16,383 after it
    constexpr std::int64_t min_scale = -1000, max_scale = 16'383;
    if (unscaled.empty() || unscaled.size() > max_bytes || scale < min_scale || scale > max_scale)
        throw sdk::rejected("a decimal of ", unscaled.size(), " bytes with the scale ", scale, " is out of range");
    std::string text;
    base::append_scaled(text, base::twos_complement_text(unscaled), scale);
    return text;
}

std::string date_text(std::int32_t days) {
    if (const std::string_view infinity = types::infinity_of_days(days); !infinity.empty()) return std::string(infinity);
    return calendar_text(days, "");
}

std::string timestamp_text(std::int64_t ticks, int digits) {
    if (const std::string_view infinity = types::infinity_of_ticks(ticks); !infinity.empty()) return std::string(infinity);
    const auto [days, time] = base::floor_divide(ticks, base::seconds_per_day * base::power_of_ten(digits));
    return calendar_text(days, sdk::join(' ', time_text(time, digits)));
}

std::string time_text(std::int64_t ticks, int digits) {
    const std::int64_t ticks_per_second = base::power_of_ten(digits);
    std::string text = ticks < 0 ? "-" : "";
    base::append_clock(text, std::abs(ticks / ticks_per_second));
    base::append_fraction(text, std::abs(ticks % ticks_per_second), digits);
    return text;
}

std::string with_sql_year(std::string_view iso_text) {
    const std::string_view text = iso_text.substr(iso_text.starts_with('+') ? 1 : 0);
    const std::size_t year_end = text.find('-', 1);
    const auto year = sdk::broker::number_in<std::int32_t>(text.substr(0, year_end));
    const bool is_mysql_zero = text.starts_with("0000-00");
    if (year_end == std::string_view::npos || !year || is_mysql_zero) return std::string(iso_text);
    return with_year(year.value(), text.substr(year_end));
}

std::string bit_text(std::string_view little_endian, std::size_t length) {
    std::string text;
    for (const char byte : little_endian)
        for (int bit = 0; bit < 8; ++bit) text += (byte >> bit & 1) != 0 ? '1' : '0';
    text.resize(std::max(length, text.rfind('1') + 1), '0');
    std::ranges::reverse(text);
    return text;
}

}  // namespace mqb::changes
