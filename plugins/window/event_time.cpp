#include "event_time.hpp"

#include "decimal.hpp"

#include <mqb/base/time_scanner.hpp>
#include <mqb/sdk/metadata_text.hpp>

namespace mqb::windowing {

namespace {

std::optional<int128> written_ns(std::string_view text) {
    const base::scanned_time time = base::scan_time(text);
    if (!time) return {};
    const int128 seconds = time.utc_seconds() - (time.is_leap_second ? 1 : 0);  // a leap second stays in its minute
    return seconds * 1'000'000'000 + time.nanoseconds();
}

std::optional<int128> epoch_ns(const decimal& number, time_unit unit) {
    if (unit != time_unit::automatic) return at_scale(number, static_cast<int>(unit));
    int places = static_cast<int>(time_unit::seconds);
    for (decimal limit = decimal::of(100'000'000'000); places > 0 && compare(number, limit) >= 0; limit.exponent += 3) places -= 3;
    return at_scale(number, places);
}

}  // namespace

std::optional<event_time> parse_event_time(std::string_view text, time_unit unit) {
    constexpr std::int64_t year_1000_ms = -30'610'224'000'000;
    constexpr std::int64_t year_10000_ms = 253'402'300'800'000;
    constexpr int128 million = 1'000'000;
    const auto number = parse_decimal(text);
    const auto ns = number ? epoch_ns(*number, unit) : written_ns(text);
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
