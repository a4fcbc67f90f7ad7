// The zones of the system's own database, by the date library.
#include "core/expressions/dates.hpp"

#include <date/tz.h>

#include <chrono>
#include <exception>

namespace mqb::core::expressions {

namespace {

const date::time_zone& of(zone z) noexcept { return *static_cast<const date::time_zone*>(z); }

std::int64_t seconds_of(milliseconds_utc at) noexcept { return at >= 0 ? at / 1000 : -((-at + 999) / 1000); }

date::sys_seconds moment(milliseconds_utc at) noexcept { return date::sys_seconds{std::chrono::seconds{seconds_of(at)}}; }

// The library reads only the transitions that a zone's file lists, and these end in 2037. A later time is looked up in the last
// listed year whose days from March on fall on the same weekdays.
std::chrono::seconds listed_equivalent(zone z, std::chrono::seconds time) {
    constexpr date::year last_listed{2037};
    constexpr date::sys_days end_of_list = date::year{2038} / 1 / 20;
    const date::sys_seconds instant{time};
    if (instant < end_of_list) return time;
    const date::sys_seconds last_change = of(z).get_info(instant).begin;
    const bool has_later_entries = of(z).get_info(end_of_list).end < date::sys_days{date::year{9999} / 1 / 1};
    if (has_later_entries || last_change < date::sys_days{last_listed / 1 / 1}) return time;
    const date::sys_days march = date::year_month_day{date::floor<date::days>(instant)}.year() / 3 / 1;
    date::year listed = last_listed;
    while (date::weekday{date::sys_days{listed / 3 / 1}} != date::weekday{march}) --listed;
    return time - (march - date::sys_days{listed / 3 / 1});
}

date::sys_info period_at(zone z, milliseconds_utc at) {
    return of(z).get_info(date::sys_seconds{listed_equivalent(z, moment(at).time_since_epoch())});
}

}  // namespace

std::optional<zone> zone_named(std::string_view name) {
    if (name == "UTC" || name == "Z" || name == "Etc/UTC") return nullptr;
    try {
        const date::time_zone* const found = date::locate_zone(std::string{name});
        (void)found->get_info(moment(0));  // its file is read here for the first time, and throws where it is damaged
        return found;
    } catch (const std::exception&) { return std::nullopt; }
}

std::string zone_name(zone z) { return z ? of(z).name() : "UTC"; }
std::string zone_letters(zone z, milliseconds_utc at) { return z ? period_at(z, at).abbrev : "UTC"; }
int zone_offset(zone z, milliseconds_utc at) { return z ? static_cast<int>(period_at(z, at).offset.count()) : 0; }

std::optional<milliseconds_utc> moment_of(const wall_clock& w, zone z) {
    using std::chrono::seconds;
    const std::chrono::sys_days day = std::chrono::year{w.year} / std::chrono::month{w.month} / std::chrono::day{w.day};
    std::int64_t second = std::int64_t{day.time_since_epoch().count()} * 86'400 + w.hour * 3600 + w.minute * 60 + w.second;
    if (z) {
        const date::local_info info = of(z).get_info(date::local_seconds{listed_equivalent(z, seconds{second})});
        second -= info.first.offset.count();  // of what is skipped the offset before: that much later
    }
    const std::int64_t out = second * 1000 + w.millisecond;
    return out >= first_moment && out < end_of_moments ? std::optional{out} : std::nullopt;
}

}  // namespace mqb::core::expressions
