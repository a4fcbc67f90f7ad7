#include "event_time.hpp"

#include "decimal.hpp"

#include <mqb/sdk/metadata_text.hpp>

#include <chrono>

namespace mqb::windowing {

namespace {

// In `pattern`, a 0 stands for any digit.
bool matches(std::string_view text, std::string_view pattern) {
    if (text.size() != pattern.size()) return false;
    for (std::size_t i = 0; i < text.size(); ++i) {
        const bool is_digit = text[i] >= '0' && text[i] <= '9';
        if (pattern[i] == '0' ? !is_digit : text[i] != pattern[i]) return false;
    }
    return true;
}

int two_digits(std::string_view text, std::size_t offset) { return (text[offset] - '0') * 10 + text[offset + 1] - '0'; }

// Returns seconds east of UTC.
std::optional<int> parse_offset(std::string_view text) {
    if (text.empty() || text == "Z" || text == "z") return 0;
    const std::string_view digits = text.substr(1);
    if (text[0] != '+' && text[0] != '-') return {};
    if (!matches(digits, "00:00") && !matches(digits, "0000") && !matches(digits, "00")) return {};
    const int hours = two_digits(digits, 0);
    const int minutes = digits.size() > 2 ? two_digits(digits, digits.size() - 2) : 0;
    if (hours > 23 || minutes > 59) return {};
    return (hours * 60 + minutes) * (text[0] == '-' ? -60 : 60);
}

std::optional<int128> rfc3339_ns(std::string_view text) {
    if (text.size() < 19 || !matches(text.substr(0, 10), "0000-00-00") || !matches(text.substr(11, 8), "00:00:00")) return {};
    if (text[10] != 'T' && text[10] != 't' && text[10] != ' ') return {};
    const auto date = std::chrono::year(two_digits(text, 0) * 100 + two_digits(text, 2)) / two_digits(text, 5) / two_digits(text, 8);
    const int hour = two_digits(text, 11);
    const int minute = two_digits(text, 14);
    const int second = two_digits(text, 17);
    if (!date.ok() || hour > 23 || minute > 59 || second > 60) return {};
    text.remove_prefix(19);
    int fraction = 0;
    if (matches(text.substr(0, 2), ".0")) {
        text.remove_prefix(1);
        for (int weight = 100'000'000; matches(text.substr(0, 1), "0"); weight /= 10) {
            fraction += (text[0] - '0') * weight;
            text.remove_prefix(1);
        }
    }
    const auto offset = parse_offset(text);
    if (!offset) return {};
    const int128 days = std::chrono::sys_days(date).time_since_epoch().count();
    const int128 seconds = days * 86'400 + hour * 3600 + minute * 60 + std::min(second, 59) - *offset;  // a leap second stays in its minute
    return seconds * 1'000'000'000 + fraction;
}

std::optional<int128> epoch_ns(const decimal& number, time_unit unit) {
    if (unit != time_unit::automatic) return number.at_scale(static_cast<int>(unit));
    int places = static_cast<int>(time_unit::seconds);
    for (decimal limit{100'000'000'000, 0}; places > 0 && !number.is_less_than(limit); limit.coefficient *= 1000) places -= 3;
    return number.at_scale(places);
}

}  // namespace

std::optional<event_time> parse_event_time(std::string_view text, time_unit unit) {
    constexpr std::int64_t year_1000_ms = -30'610'224'000'000;
    constexpr std::int64_t year_10000_ms = 253'402'300'800'000;
    constexpr int128 million = 1'000'000;
    const auto number = decimal::parse(text);
    const auto ns = number ? epoch_ns(*number, unit) : rfc3339_ns(text);
    if (!ns || *ns < year_1000_ms * million || *ns >= year_10000_ms * million) return {};
    const int128 since_year_1000 = *ns - year_1000_ms * million;
    return event_time{year_1000_ms + static_cast<std::int64_t>(since_year_1000 / million),
                      static_cast<std::int64_t>(since_year_1000 % million)};
}

std::string format_time(std::int64_t ms) {
    std::string text;
    sdk::append_rfc3339(text, sdk::time_point::from_ms(ms));
    return text;
}

}  // namespace mqb::windowing
