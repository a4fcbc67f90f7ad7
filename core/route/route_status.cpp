#include "core/route/route_status.hpp"

#include "core/route/stalls/lack_of_space.hpp"

#include "core/route/losses.hpp"
#include "core/text/quotations.hpp"

#include <utility>

namespace mqb::core {

void route_status::note_start() {
    const std::lock_guard lock{mutex_};
    started_ = std::chrono::steady_clock::now();
}

void route_status::set_state(route_state state, std::string cause, cause_code code) {
    const std::lock_guard lock{mutex_};
    if (is_final(state_)) return;
    if (state_ != state) since_ = std::chrono::system_clock::now();
    state_ = state;
    if (!has_failure_) {
        cause_ = hide_quotations(cause);
        code_ = code;
    }
    if (is_final(state)) ended_ = std::chrono::steady_clock::now();
}

void route_status::set_failure(std::string cause, bool needs_operator, cause_code code) {
    const std::lock_guard lock{mutex_};
    has_failure_ = true;
    needs_operator_ = needs_operator;
    code_ = code;
    cause_ = hide_quotations(cause);
}

void route_status::abandon(std::string cause) {
    const std::lock_guard lock{mutex_};
    if (is_final(state_)) return;
    state_ = route_state::failed;
    since_ = std::chrono::system_clock::now();
    ended_ = std::chrono::steady_clock::now();
    cause_ = std::move(cause);
    code_ = cause_code::other;
    is_abandoned_ = true;
}

void route_status::note_abandoned_call() {
    const std::lock_guard lock{mutex_};
    is_abandoned_ = true;
}

void route_status::set_blocked(std::string cause) {
    const std::lock_guard lock{mutex_};
    blocked_ = std::move(cause);
}

void route_status::set_trouble(std::string cause) {
    const std::lock_guard lock{mutex_};
    trouble_ = hide_quotations(cause);
}

void route_status::set_waiting(memory_waits waits, std::string obstacle) {
    const std::scoped_lock lock{mutex_};
    waits_ = std::move(waits);
    waiting_obstacle_ = std::move(obstacle);
}

void route_status::set_stall(std::optional<route_stall> stall) {
    if (stall) stall->error = hide_quotations(stall->error);
    const std::lock_guard lock{mutex_};
    stall_ = std::move(stall);
}

void route_status::set_next_try(std::uint64_t steady_ns) {
    const std::lock_guard lock{mutex_};
    next_try_ns_ = steady_ns;
}

void route_status::set_quiet(bool is_quiet) {
    const std::lock_guard lock{mutex_};
    is_quiet_ = is_quiet;
}

void route_status::set_connected(bool has_connected) {
    const std::lock_guard lock{mutex_};
    has_connected_ = has_connected;
}

void route_status::add_created(std::vector<std::string> resources) {
    const std::lock_guard lock{mutex_};
    for (std::string& resource : resources) created_.push_back(std::move(resource));
}

void route_status::add_count(std::string_view name, std::int64_t delta) {
    constexpr std::size_t max_names = 64;
    if (delta == 0) return;
    const std::lock_guard lock{mutex_};
    auto count = counts_.find(name);
    if (count == counts_.end() && (counts_.size() < max_names || decides_exit_code(name))) count = counts_.emplace(name, 0).first;
    if (count != counts_.end()) count->second += static_cast<std::uint64_t>(delta);
}

route_state route_status::current_state() const {
    const std::lock_guard lock{mutex_};
    return state_;
}

std::optional<std::string> route_status::failure_cause() const {
    const std::lock_guard lock{mutex_};
    if (!has_failure_) return std::nullopt;
    return cause_;
}

bool route_status::has_count(std::string_view name) const {
    const std::lock_guard lock{mutex_};
    return counts_.contains(name);
}

const std::string& route_status::foremost_cause() const {
    if (is_final(state_)) return cause_;
    if (!blocked_.empty()) return blocked_;
    if (!cause_.empty()) return cause_;
    return trouble_.empty() ? waiting_obstacle_ : trouble_;
}

// An outage is also a stall if no message is waiting, as before the first connection.
std::optional<route_stall> route_status::current_stall() const {
    if (is_final(state_)) return std::nullopt;
    if (stall_ || state_ != route_state::reconnecting || std::chrono::system_clock::now() - since_ < min_stall_age) return stall_;
    if (reports_lack_of_space(cause_))
        return route_stall{.waits_for = wait_reason::space, .since = since_, .error = cause_, .remedy = std::string{space_remedy}};
    return route_stall{.waits_for = wait_reason::connection, .since = since_, .error = cause_, .remedy = std::string{outage_remedy}};
}

route_snapshot route_status::snapshot(const ledger_counters& counters, const counter& bytes_in_flight, const timers& clock) const {
    using std::chrono::system_clock;
    const std::lock_guard lock{mutex_};
    route_snapshot view;
    view.state = state_;
    view.since = since_;
    view.cause = foremost_cause();
    view.totals = counters.totals();
    view.in_flight_bytes = bytes_in_flight.get();
    view.seconds = std::chrono::duration<double>(ended_.value_or(std::chrono::steady_clock::now()) - started_).count();
    view.is_quiet = is_quiet_;
    view.abandoned = is_abandoned_;
    const std::uint64_t steady_ns = clock.now_steady();
    if (state_ == route_state::reconnecting && next_try_ns_ > steady_ns) {
        const std::chrono::nanoseconds backoff{next_try_ns_ - steady_ns};
        view.next_try = system_clock::now() + std::chrono::duration_cast<system_clock::duration>(backoff);
    }
    view.counts = counts_;
    view.has_connected = has_connected_;
    view.needs_operator = needs_operator_;
    view.awaits_dead_letters = state_ == route_state::paused && code_ == cause_code::dead_letters_unwritable;
    view.code = code_;
    view.stall = current_stall();
    view.created = created_;
    if (!is_final(state_)) view.in_memory = waits_;
    return view;
}

}  // namespace mqb::core
