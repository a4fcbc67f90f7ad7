// The zones of the system's own database.
#include "core/expressions/dates.hpp"

#include <mqb/base/time_zone.hpp>

#include <chrono>

namespace mqb::core::expressions {

namespace {

const base::time_zone& of(zone z) noexcept { return *static_cast<const base::time_zone*>(z); }

base::zone_period period_at(zone z, milliseconds_utc at) { return of(z).period_at(base::floor_divide(at, 1000).quotient); }

}  // namespace

std::optional<zone> zone_named(std::string_view name) {
    if (name == "UTC" || name == "Z" || name == "Etc/UTC") return nullptr;
    const base::time_zone* const found = base::find_time_zone(name);
    return found ? std::optional<zone>{found} : std::nullopt;
}

std::string zone_name(zone z) { return z ? of(z).name() : "UTC"; }
std::string zone_letters(zone z, milliseconds_utc at) { return z ? std::string{period_at(z, at).abbreviation} : "UTC"; }
int zone_offset(zone z, milliseconds_utc at) { return z ? period_at(z, at).offset : 0; }

std::optional<milliseconds_utc> moment_of(const wall_clock& w, zone z) {
    const std::chrono::sys_days day = std::chrono::year{w.year} / std::chrono::month{w.month} / std::chrono::day{w.day};
    std::int64_t second = std::int64_t{day.time_since_epoch().count()} * 86'400 + w.hour * 3600 + w.minute * 60 + w.second;
    if (z) second -= of(z).offset_of_local(second).offset;
    const std::int64_t out = second * 1000 + w.millisecond;
    return out >= first_moment && out < end_of_moments ? std::optional{out} : std::nullopt;
}

}  // namespace mqb::core::expressions
