#include "date_partition.hpp"

#include <mqb/sdk/broker/start_position.hpp>

#include <chrono>
#include <ctime>

namespace mqb::object_store {

namespace {

using sdk::broker::number_in;

constexpr std::size_t date_size = 10;

// strptime would take 30 February.
bool begins_with_date(std::string_view text) {
    if (text.size() < date_size || text[4] != '-' || text[7] != '-') return false;
    const std::chrono::year year{number_in<int>(text.substr(0, 4)).value_or(0)};
    const std::chrono::month month{number_in<unsigned>(text.substr(5, 2)).value_or(0)};
    const std::chrono::day day{number_in<unsigned>(text.substr(8, 2)).value_or(0)};
    return (year / month / day).ok();
}

}  // namespace

std::optional<std::int64_t> parse_event_time(std::string_view text) {
    constexpr std::int64_t year_1973_ms = 100'000'000'000, year_10000_ms = 253'402'300'800'000;
    constexpr std::size_t max_size = 64;
    if (const auto milliseconds = number_in<std::int64_t>(text)) {
        if (*milliseconds < year_1973_ms || *milliseconds >= year_10000_ms) return {};
        return *milliseconds / 1000;
    }
    if (text.size() > max_size || !begins_with_date(text)) return {};
    std::string complete(text);
    if (complete.size() == date_size) complete += "T00:00:00";
    if (complete[date_size] == ' ') complete[date_size] = 'T';
    if (complete.find_first_of("Z+-", date_size) == std::string::npos) complete += 'Z';
    const auto time = sdk::broker::parse_rfc3339(complete);
    if (!time) return {};
    return time->seconds;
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
