#include "value_text.hpp"

#include <mqb/sdk/broker/values.hpp>
#include <mqb/sdk/status.hpp>

#include <algorithm>
#include <chrono>
#include <vector>

namespace mqb::changes {

namespace {

std::string left_padded(std::string digits, std::size_t width) {
    if (digits.size() < width) digits.insert(0, width - digits.size(), '0');
    return digits;
}

std::string padded_number(std::integral auto number, std::size_t width) { return left_padded(std::to_string(number), width); }

std::int64_t ticks_per_second(int digits) noexcept {
    std::int64_t ticks = 1;
    for (int i = 0; i < digits; ++i) ticks *= 10;
    return ticks;
}

// ISO 8601 has a year 0, which is 1 BC.
std::string with_year(std::int64_t year, std::string_view rest) {
    return year > 0 ? sdk::join(padded_number(year, 4), rest) : sdk::join(padded_number(1 - year, 4), rest, " BC");
}

// The years of std::chrono end at 32767, so whole cycles of the calendar are counted separately.
std::string calendar_text(std::int64_t days, std::string_view time) {
    constexpr std::int64_t days_in_400_years = 146'097;
    const std::chrono::year_month_day date{std::chrono::sys_days(std::chrono::days(days % days_in_400_years))};
    const std::string month = padded_number(static_cast<unsigned>(date.month()), 2);
    const std::string day = padded_number(static_cast<unsigned>(date.day()), 2);
    return with_year(static_cast<int>(date.year()) + days / days_in_400_years * 400, sdk::join('-', month, '-', day, time));
}

std::string magnitude_digits(std::string_view bytes, bool is_negative) {
    constexpr std::uint64_t base = 1'000'000'000;
    std::vector<std::uint64_t> limbs{0};  // the least significant first
    const auto shift_and_add = [&](std::size_t bits, std::uint64_t carry) {
        for (std::uint64_t& limb : limbs) {
            carry += limb << bits;
            limb = carry % base;
            carry /= base;
        }
        for (; carry != 0; carry /= base) limbs.push_back(carry % base);
    };
    for (std::size_t offset = 0; offset < bytes.size(); offset += 4) {
        const std::string_view group = bytes.substr(offset, 4);
        std::uint64_t word = 0;
        for (const char byte : group) word = word << 8 | static_cast<unsigned char>(is_negative ? ~byte : byte);
        shift_and_add(8 * group.size(), word);
    }
    if (is_negative) shift_and_add(0, 1);
    std::string digits;
    for (auto limb = limbs.rbegin(); limb != limbs.rend(); ++limb) digits += padded_number(*limb, digits.empty() ? 1 : 9);
    return digits;
}

}  // namespace

std::string decimal_text(std::string_view unscaled, std::int64_t scale) {
    constexpr std::size_t max_bytes = 61'231;  // 131,072 digits before the point and 16,383 after it
    constexpr std::int64_t min_scale = -1000, max_scale = 16'383;
    if (unscaled.empty() || unscaled.size() > max_bytes || scale < min_scale || scale > max_scale)
        throw sdk::rejected("a decimal of ", unscaled.size(), " bytes with the scale ", scale, " is out of range");
    const bool is_negative = static_cast<unsigned char>(unscaled.front()) >= 0x80;
    std::string text = magnitude_digits(unscaled, is_negative);
    if (scale > 0) {
        const auto decimals = static_cast<std::size_t>(scale);
        text = left_padded(text, decimals + 1);
        text.insert(text.size() - decimals, 1, '.');
    } else if (text != "0") {
        text.append(static_cast<std::size_t>(-scale), '0');
    }
    return sdk::join(is_negative ? "-" : "", text);
}

std::string date_text(std::int32_t days) {
    // Debezium writes the infinities as -5877611-06-21 and the day after it, or infinity as a day beyond PostgreSQL's last.
    constexpr std::int32_t infinity = -2'147'472'692, last_day = 2'145'042'905;
    if (days == infinity || days > last_day) return "infinity";
    if (days == infinity + 1 || days == INT32_MIN) return "-infinity";
    return calendar_text(days, "");
}

std::string timestamp_text(std::int64_t ticks, int digits) {
    // Depending on its version, Debezium writes these constants of the JDBC driver or the limits of an int64.
    if (ticks >= 9'223'372'036'825'200'000) return "infinity";
    if (ticks <= -9'223'372'036'832'400'000) return "-infinity";
    const std::int64_t ticks_per_day = 86'400 * ticks_per_second(digits);
    std::int64_t days = ticks / ticks_per_day;
    std::int64_t time = ticks % ticks_per_day;
    if (time < 0) {
        --days;
        time += ticks_per_day;
    }
    return calendar_text(days, sdk::join(' ', time_text(time, digits)));
}

std::string time_text(std::int64_t ticks, int digits) {
    const std::int64_t seconds = std::abs(ticks / ticks_per_second(digits));
    const std::int64_t fraction = std::abs(ticks % ticks_per_second(digits));
    std::string text = ticks < 0 ? "-" : "";
    text += sdk::join(padded_number(seconds / 3600, 2), ':', padded_number(seconds / 60 % 60, 2), ':', padded_number(seconds % 60, 2));
    if (fraction == 0) return text;
    text += sdk::join('.', padded_number(fraction, static_cast<std::size_t>(digits)));
    text.erase(text.find_last_not_of('0') + 1);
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

std::string hex_text(std::string_view bytes) {
    constexpr std::string_view digits = "0123456789ABCDEF";
    std::string text;
    for (const std::uint8_t byte : sdk::bytes_of(bytes)) {
        text += digits[byte / 16U];
        text += digits[byte % 16U];
    }
    return text;
}

}  // namespace mqb::changes
