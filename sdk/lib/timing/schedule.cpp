#include "schedule.hpp"

#include <mqb/base/time_scanner.hpp>
#include <mqb/base/time_zone.hpp>
#include <mqb/sdk/status.hpp>

#include <charconv>
#include <ctime>

namespace mqb::timing {

using namespace std::chrono_literals;

namespace {

constexpr std::int64_t max_counted_ticks = 100'000;
constexpr const char* whole_seconds_format = "%Y-%m-%dT%H:%M:%S";

struct offset_period {
    std::chrono::sys_seconds begin;
    std::chrono::sys_seconds end;
    std::chrono::seconds offset;
};

offset_period period_at(const base::time_zone& zone, std::chrono::sys_seconds time) {
    const base::zone_period period = zone.period_at(time.time_since_epoch().count());
    return {std::chrono::sys_seconds{period.begin * 1s}, std::chrono::sys_seconds{period.end * 1s}, period.offset * 1s};
}

}  // namespace

std::string instant_text(instant time) {
    const std::time_t seconds = time.time_since_epoch() / 1s;
    const std::int64_t milliseconds = time.time_since_epoch().count() % 1000;
    std::tm fields{};
    gmtime_r(&seconds, &fields);
    std::string text(32, '\0');
    text.resize(std::strftime(text.data(), text.size(), whole_seconds_format, &fields));
    if (milliseconds != 0) text.append(".").append(std::to_string(1000 + milliseconds), 1);
    return text + 'Z';
}

instant parse_instant(const std::string& text) {
    const base::scanned_time scanned = base::scan_time(text);
    if (scanned && scanned.days >= 0 && scanned.days <= base::days_of({9999, 12, 31})) {
        const instant time{scanned.utc_seconds() * 1s + scanned.fraction_ticks(3) * 1ms};
        if (instant_text(time) == text) return time;
    }
    throw std::runtime_error("expected a time in UTC, such as 2026-01-31T10:00:00Z" + base::time_fault_note(text));
}

schedule::schedule(const cron& expression, const std::string& zone) : cron_(expression) {
    if (zone == "UTC") return;
    zone_ = base::find_time_zone(zone);
    if (zone_ == nullptr) throw std::runtime_error("unknown time zone");
}

instant schedule::origin(instant now) const { return now - (cron_ ? 1ms : interval_); }

instant schedule::next(instant previous) const {
    if (!cron_) return previous + interval_;
    return first_match(std::chrono::floor<std::chrono::seconds>(previous) + 1s);
}

due_tick schedule::latest(instant previous, instant now) const {
    if (!cron_) {
        const std::int64_t count = (now - previous) / interval_;
        return {previous + count * interval_, count - 1};
    }
    // Bisects the time, so that a long outage costs little. Invariant: next(low) <= now < next(high).
    instant low = previous;
    instant high = now;
    while (next(next(low)) <= now) {
        const instant middle = low + (high - low) / 2;
        if (next(middle) <= now)
            low = middle;
        else
            high = middle;
    }
    due_tick tick{next(low)};
    for (instant time = next(previous); time < tick.time && tick.skipped < max_counted_ticks; time = next(time)) ++tick.skipped;
    return tick;
}

// Searches one period of constant UTC offset after the other. With fixed times, a period's search begins at the local time where
// the previous period ended. That excludes repeated times, and moves skipped times to the start of the period.
std::chrono::sys_seconds schedule::first_match(std::chrono::sys_seconds from) const {
    const auto match = [this](std::chrono::sys_seconds local) {
        const std::chrono::local_seconds found = cron_->first_match(std::chrono::local_seconds{local.time_since_epoch()});
        return std::chrono::sys_seconds{found.time_since_epoch()};
    };
    if (zone_ == nullptr) return match(from);
    while (true) {
        const offset_period period = period_at(*zone_, from);
        std::chrono::sys_seconds local = from + period.offset;
        if (cron_->has_fixed_times() && from - period.begin <= 24h) {
            const std::chrono::sys_seconds previous_end = period.begin + period_at(*zone_, period.begin - 1s).offset;
            local = from == period.begin ? previous_end : std::max(local, previous_end);
        }
        const std::chrono::sys_seconds tick = std::max(match(local) - period.offset, from);
        if (tick < period.end) return tick;
        from = period.end;
    }
}

std::optional<schedule> schedule_of(std::optional<std::int64_t> interval_ms, const std::optional<std::string>& expression,
                                    const std::optional<std::string>& zone) {
    if (interval_ms && expression) throw sdk::bad_config("cron: cannot be combined with interval");
    if (zone && !expression) throw sdk::bad_config("timezone: requires cron");
    if (interval_ms) return schedule{std::chrono::milliseconds{*interval_ms}};
    if (!expression) return std::nullopt;
    const std::string zone_name = zone.value_or("UTC");
    try {
        return schedule{cron{*expression}, zone_name};
    } catch (const std::invalid_argument& error) { throw sdk::bad_config("cron: ", error.what()); } catch (const std::runtime_error&) {
        throw sdk::bad_config("timezone: \"", zone_name, "\" is not known on this system; use a name such as Europe/Berlin");
    }
}

}  // namespace mqb::timing
