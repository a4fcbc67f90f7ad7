#include "host/server/health/health_tracker.hpp"

#include "core/text/lenient_json.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace mqb::host {

namespace {

constexpr std::chrono::seconds idle_after{10};
constexpr std::chrono::seconds attention_after{30};  // for retries without a delivery, and for a lease without a holder
constexpr std::chrono::seconds max_time_in_step{300};

// The counters of an isolated route can fall back when its process crashes.
std::uint64_t growth(std::uint64_t before, std::uint64_t after) { return after > before ? after - before : 0; }

std::uint64_t delivered_of(const core::ledger_totals& totals) { return totals.delivered + totals.replied; }
std::uint64_t given_up_of(const core::ledger_totals& totals) { return totals.dead_lettered + totals.rejected; }
// The route makes no further attempt with these.
std::uint64_t concluded_of(const core::ledger_totals& totals) { return totals.accounted() - totals.in_flight - totals.nacked; }

// The engine reports the stall of a step only once the step has tried its whole batch. Some steps wait by design.
bool is_busy_in_step(const core::route_snapshot& route) {
    if (route.totals.in_flight <= route.in_memory.count || route.limits.empty()) return false;
    const core::limiting_part& limit = route.limits.front();
    return limit.kind == "step" && limit.type != "delay" && limit.type != "limiter" && limit.type != "buffer";
}

const char* stall_reason(core::wait_reason waits_for) {
    switch (waits_for) {
        case core::wait_reason::message: return "a message keeps failing";
        case core::wait_reason::connection: return "each attempt to send a message loses the connection";
        case core::wait_reason::throttling: return "the destination is throttling";
        case core::wait_reason::space: return "the destination or a store is full";
        case core::wait_reason::limit: return "waiting messages have used up a limit";
        case core::wait_reason::response: return "the output does not respond";
        case core::wait_reason::step: return "a step keeps failing";
        case core::wait_reason::output: break;
    }
    return "the output keeps failing";
}

health_verdict outage_verdict(const core::route_snapshot& route, std::string error, std::chrono::system_clock::time_point since) {
    const char* const reason = route.has_connected ? "a connection is down" : "it has not connected yet";
    return {health_value::disconnected, true, reason, std::move(error), since};
}

// A message that can be skipped may itself be what breaks the connection.
health_verdict stall_verdict(const core::route_snapshot& route, const core::route_stall& stall) {
    if (stall.waits_for == core::wait_reason::connection && !stall.can_skip) return outage_verdict(route, stall.error, stall.since);
    return {health_value::stalled, true, stall_reason(stall.waits_for), stall.error, stall.since};
}

health_verdict pause_verdict(const core::route_snapshot& route) {
    const auto because = [&](const char* reason) { return health_verdict{health_value::paused, true, reason, route.cause, route.since}; };
    if (route.code == core::cause_code::too_many_dead_letters) return because("too many dead letters in a row");
    if (route.code == core::cause_code::dead_letters_unwritable) return because("its dead letters cannot be stored");
    if (route.code == core::cause_code::waiting_unwritable) return because("its waiting messages cannot be stored");
    return {health_value::paused, true, "an operator has paused it", {}, route.since};
}

std::string dead_letter_reason(failure_share::outcomes recent, const core::ledger_totals& totals) {
    const char* fate = totals.rejected == 0 ? "dead-lettered" : "dead-lettered or rejected";
    if (totals.dead_lettered == 0) fate = "rejected";
    if (recent.all() == 1) return fmt::format("the last message was {}", fate);
    return fmt::format("{} of the last {} messages {} {}", recent.failed, recent.all(), recent.failed == 1 ? "was" : "were", fate);
}

// A table in doubt still gets its changes.
std::optional<health_verdict> tables_verdict(const std::string& report) {
    if (report.empty()) return std::nullopt;
    const boost::json::value parsed = core::lenient::parse(report);
    const auto count_in = [&](std::string_view state) {
        return std::ranges::count_if(core::lenient::items(parsed, "tables"),
                                     [state](const boost::json::value& table) { return core::lenient::text(table, "state") == state; });
    };
    const auto set_aside = count_in("set_aside");
    const auto count = set_aside != 0 ? set_aside : count_in("in_doubt");
    if (count == 0) return std::nullopt;
    return health_verdict{
        health_value::out_of_step, set_aside != 0,
        fmt::format("{} {} {}", count, count == 1 ? "table is" : "tables are", set_aside != 0 ? "set aside" : "in doubt")};
}

}  // namespace

void health_tracker::streak::note(bool holds, health_time now) {
    if (!holds)
        began_.reset();
    else if (!began_)
        began_ = now.steady;
}

bool health_tracker::streak::has_lasted(std::chrono::seconds length, health_time now) const {
    return began_ && now.steady - *began_ >= length;
}

// Filtered messages show nothing about the output, so they do not dilute the dead letters.
void health_tracker::sample(const route_report& route, health_time now) {
    const core::route_snapshot& shown = route.snapshot;
    const core::ledger_totals before = std::exchange(totals_, shown.totals);
    const std::uint64_t delivered = growth(delivered_of(before), delivered_of(totals_));
    const std::uint64_t replayed = growth(std::exchange(replayed_, route.replayed), route.replayed);
    const std::uint64_t concluded = growth(concluded_of(before), concluded_of(totals_));
    const std::uint64_t retried = growth(std::exchange(retries_, route.retries), route.retries);
    const std::uint64_t failed = std::max(retried, growth(before.nacked, totals_.nacked));  // a nack may also count as a retry

    dead_letters_.add({growth(given_up_of(before), given_up_of(totals_)), delivered + replayed}, now.steady);
    failed_attempts_.add({failed, concluded}, now.steady);
    undelivered_.note(delivered == 0 && (failed != 0 || undelivered_.holds()), now);
    blocked_.note(concluded == 0 && !route.blocked.empty(), now);
    in_step_.note(concluded == 0 && is_busy_in_step(shown), now);
    unheld_.note(route.is_standby && !route.is_held_elsewhere, now);
    if (totals_.received != before.received || concluded != 0) last_activity_ = now.steady;
    tables_ = tables_verdict(route.tables);

    recorded_ = verdict(route, now);
    sampled_at_ = now.wall;
}

void health_tracker::note_stored(std::uint64_t count, std::string error) {
    stored_ = count;
    stored_error_ = std::move(error);
}

health_verdict health_tracker::verdict(const route_report& route, health_time now) const {
    constexpr std::chrono::system_clock::time_point unknown;
    health_verdict current = judge(route, now);
    if (current.value == recorded_.value && recorded_.since != unknown) current.since = recorded_.since;
    if (current.since == unknown) current.since = std::max(sampled_at_, route.snapshot.since);
    return current;
}

health_verdict health_tracker::judge(const route_report& route, health_time now) const {
    using core::route_state;
    const core::route_snapshot& shown = route.snapshot;
    if (std::optional<health_verdict> standstill = judge_standstill(route, now)) return std::move(*standstill);
    if (dead_letters_.is_high()) return {health_value::dead_lettering, true, dead_letter_reason(dead_letters_.recent(), totals_)};
    if (tables_) return *tables_;
    if (shown.state == route_state::completed) return {health_value::ended, false, "its input has ended", {}, shown.since};
    if (shown.state == route_state::stopped) return {health_value::ended, false, "it was stopped", {}, shown.since};
    if (shown.state == route_state::starting) return {health_value::starting, false, "it is connecting", {}, shown.since};
    if (std::optional<health_verdict> retries = judge_retries(route, now)) return std::move(*retries);
    const bool was_active = last_activity_ && now.steady - *last_activity_ < idle_after;
    const bool is_active = shown.totals.in_flight != 0 || shown.totals.received != totals_.received;
    return {was_active || is_active ? health_value::ok : health_value::idle};
}

// Why the route, or a message in it, does not move.
std::optional<health_verdict> health_tracker::judge_standstill(const route_report& route, health_time now) const {
    using core::route_state;
    const core::route_snapshot& shown = route.snapshot;
    if (shown.state == route_state::failed) {
        const char* const reason = shown.next_try ? "it has failed, and will restart" : "it has failed";
        return health_verdict{health_value::failed, true, reason, shown.cause, shown.since};
    }
    if (route.is_standby) {
        if (route.is_held_elsewhere) return health_verdict{health_value::standby, false, "another host runs it", {}, shown.since};
        return health_verdict{health_value::standby, unheld_.has_lasted(attention_after, now), "no host is known to run it", shown.cause,
                              shown.since};
    }
    if (shown.stall) return stall_verdict(shown, *shown.stall);
    if (!route.blocked.empty() && blocked_.has_lasted(core::min_stall_age, now))
        return health_verdict{health_value::stalled, true, "it is " + route.blocked};
    if (is_busy_in_step(shown) && in_step_.has_lasted(max_time_in_step, now))
        return health_verdict{health_value::stalled, true, "a step does not finish with its messages", shown.cause};
    const bool is_slow_start = shown.state == route_state::starting && now.wall - shown.since >= core::min_stall_age;
    if (shown.state == route_state::reconnecting || is_slow_start) return outage_verdict(shown, shown.cause, shown.since);
    if (shown.state == route_state::paused) return pause_verdict(shown);
    return std::nullopt;
}

std::optional<health_verdict> health_tracker::judge_retries(const route_report& route, health_time now) const {
    const core::route_snapshot& shown = route.snapshot;
    const bool needs_attention = undelivered_.has_lasted(attention_after, now);
    if (const std::uint64_t waiting = stored_ + shown.in_memory.count; waiting != 0) {
        return health_verdict{health_value::retrying, needs_attention,
                              fmt::format("{} {} for another attempt", waiting, waiting == 1 ? "message waits" : "messages wait"),
                              shown.in_memory.error.empty() ? stored_error_ : shown.in_memory.error};
    }
    // Unlike a dead letter, a failed attempt is made good by the success that follows it.
    const failure_share::outcomes recent = failed_attempts_.recent();
    if (!failed_attempts_.is_high() || (failed_attempts_.is_old() && recent.passed != 0)) return std::nullopt;
    const std::string reason =
        recent.all() == 1 ? "the last attempt failed" : fmt::format("{} of the last {} attempts failed", recent.failed, recent.all());
    return health_verdict{health_value::retrying, needs_attention, reason, shown.cause};
}

void add_replay_health(const health_verdict& replay, route_report& route) {
    health_verdict& own = route.health;
    if (own.value == health_value::paused && !route.is_paused_by_operator && route.snapshot.code == core::cause_code::other) {
        own.needs_attention = false;
        own.reason = "a replay is using its output";
    }
    const bool is_held_up = replay.value == health_value::stalled || replay.value == health_value::disconnected;
    if (!is_held_up || (own.needs_attention && own.value <= replay.value)) return;
    own = replay;
    own.reason = "its replay is held up, because " + replay.reason;
}

}  // namespace mqb::host
