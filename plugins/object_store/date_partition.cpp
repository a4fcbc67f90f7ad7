#include "date_partition.hpp"

#include <mqb/base/time_scanner.hpp>

#include <chrono>
#include <ctime>

namespace mqb::object_store {

std::optional<std::int64_t> parse_event_time(std::string_view text) {
    constexpr std::int64_t year_1973_ms = 100'000'000'000, year_10000_ms = 253'402'300'800'000;
    if (const auto milliseconds = base::parse_integer<std::int64_t>(text)) {
        if (*milliseconds < year_1973_ms || *milliseconds >= year_10000_ms) return {};
        return *milliseconds / 1000;
    }
    const base::scanned_time time = base::scan_time(text);
    if (!time || time.days < base::days_of({0, 1, 1}) || time.days > base::days_of({9999, 12, 31})) return {};
    return time.utc_seconds();
}

date_partition::date_partition(std::string_view style, std::string_view unit) {
    constexpr std::pair<std::string_view, std::string_view> levels[] = {{"year", "%Y/"}, {"month", "%m/"}, {"day", "%d/"}, {"hour", "%H/"}};
    for (const auto& [name, field] : levels) {
        if (style == "hive") pattern_.append(name).append("=");
        pattern_ += field;
        if (name == unit) break;
    }
}

const std::string& date_partition::directory_of(std::int64_t seconds) {
    constexpr std::size_t max_size = 64;
    const std::int64_t hour = std::chrono::floor<std::chrono::hours>(std::chrono::seconds(seconds)).count();
    if (hour_ == hour) return directory_;
    hour_ = hour;
    const std::time_t time = seconds;
    std::tm utc{};
    ::gmtime_r(&time, &utc);
    directory_.resize(max_size);
    directory_.resize(std::strftime(directory_.data(), max_size, pattern_.c_str(), &utc));
    return directory_;
}

}  // namespace mqb::object_store
