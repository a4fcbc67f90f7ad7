// The counts since 1970 that stand for an infinite date or timestamp. Each function gives "infinity", "-infinity" or an empty text.
#pragma once

#include <cstdint>
#include <string_view>

namespace mqb::types {

// Debezium writes the infinities as -5877611-06-21 and the day after it, or infinity as a day beyond PostgreSQL's last.
constexpr std::string_view infinity_of_days(std::int64_t days) noexcept {
    constexpr std::int32_t infinity = -2'147'472'692, last_day = 2'145'042'905;
    if (days == infinity || (days > last_day && days <= INT32_MAX)) return "infinity";
    return days == infinity + 1 || days == INT32_MIN ? "-infinity" : "";
}

// Depending on its version, Debezium writes these constants of the JDBC driver or the limits of an int64.
constexpr std::string_view infinity_of_ticks(std::int64_t ticks) noexcept {
    if (ticks >= 9'223'372'036'825'200'000) return "infinity";
    return ticks <= -9'223'372'036'832'400'000 ? "-infinity" : "";
}

}  // namespace mqb::types
