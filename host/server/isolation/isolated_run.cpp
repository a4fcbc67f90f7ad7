#include "host/server/isolation/isolated_run.hpp"

#include "core/middlewares/telemetry/metric_registry.hpp"
#include "host/config/rotated_secrets.hpp"
#include "host/server/services/plugin_state_server.hpp"
#include "host/server/timers.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <iterator>
#include <utility>

namespace mqb::host {

namespace {

using namespace std::chrono_literals;
using core::route_state;

constexpr auto tick_interval = 50ms, first_backoff = 50ms;
// Shorter than the supervisor's own grace period.
constexpr auto stop_grace = 500ms;
// A drain must end. Finding a message that crashes the route takes six.
constexpr unsigned most_crashes_of_a_drain = 10;

void add_difference(const core::counter& now, core::counter& counted, core::counter& to) {
    const std::uint64_t more = now.get() - counted.get();
    counted.add(more);
    to.add(more);
}

void add_difference(const histogram& now, histogram& counted, histogram& to) {
    for (std::size_t i = 0; i < now.buckets.size(); ++i) add_difference(now.buckets[i], counted.buckets[i], to.buckets[i]);
    const double sum = now.sum_seconds;
    to.sum_seconds += sum - counted.sum_seconds.exchange(sum);
}

std::uint64_t total_of(const histogram& values) {
    std::uint64_t total = 0;
    for (const core::counter& bucket : values.buckets) total += bucket.get();
    return total;
}

std::vector<std::uint64_t> entries_of(const fingerprint_ring& ring) {
    std::vector<std::uint64_t> out;
    std::ranges::copy_if(ring, std::back_inserter(out), std::identity{});
    return out;
}

}  // namespace

isolated_run::isolated_run(boost::asio::io_context& control, const config::planned_route& route, const std::optional<replay_order>& replay,
                           const std::filesystem::path& state_directory, std::shared_ptr<route_monitor> monitor, core::logger& log)
    : control_(control), name_(replay ? replay_name(route.definition.name) : route.definition.name),
      redelivers_(route.has && (route.has->how != config::delivery::at_most_once || route.has->is_weakened_by_pipe)),
      finds_suspects_(redelivers_ &&
                      std::ranges::count(route.definition.input.middlewares, "weak_join", &core::middleware_definition::type) == 0),
      monitor_(std::move(monitor)),
      log_(log), order_{route.definition, route.isolated.value(), state_directory.string(), log.lowest(), replay, {}, {}}, timer_(control) {
    earlier_.since = std::chrono::system_clock::now();
    order_.may_extend_stop = !route.has_shutdown_timeout;
    const auto pass_on = [this](loading::loaded_file& file) {
        if (file.copy >= 0) copies_.push_back(std::exchange(file.copy, first_copy_descriptor + static_cast<int>(copies_.size())));
    };
    order_.plugins = loading::versions_in_use();
    for (loading::plugin_version& plugin : order_.plugins) {
        pass_on(plugin.main);
        std::ranges::for_each(plugin.companions, pass_on);
    }
}

void isolated_run::start(std::function<void()> on_ended) {
    on_ended_ = std::move(on_ended);
    if (const auto server = state::process_server()) {
        order_.state_config = state_config_of(*server);
        order_.fence_epoch = server->fence_of(order_.route.name).epoch;
    }
    spawn();
}

void isolated_run::spawn() {
    child_attempt& next = current_.emplace();
    next.status.snapshot.since = std::chrono::system_clock::now();
    try {
        next.process = std::make_shared<child_process>(control_, copies_);
    } catch (const std::exception& error) {
        current_.reset();
        return on_crash(std::string{"its process cannot be started: "} + error.what(), false);
    }
    log_.write_uncollapsed(core::log_level::info, name_, "", fmt::format("runs in process {}", next.process->id()));
    next.process->listen([this](std::string_view line) { on_line(line); }, [this] { current_->is_closed = true, schedule(1ms); });
    order_.command.lag_questions = 0;
    order_.command.controls = 0;
    order_.secret_files = config::rotated_secrets::of_process().paths();
    send_command();
    ticked_ = clock::now();
    schedule(tick_interval);
}

void isolated_run::schedule(clock::duration after) {
    call_after(timer_, after, [this, alive = std::weak_ptr{alive_}] {
        if (!alive.expired() && on_ended_) current_ ? tick() : spawn();
    });
}

// The first command of a process is part of its order.
void isolated_run::send_command() {
    if (!current_) return;
    child_command& command = order_.command;
    command.taps = monitor_->probes().tap.demand();
    command.drains_at_stop = monitor_->drains_at_stop();
    command.byte_share = monitor_->byte_share(order_.route.byte_share);
    order_.route.byte_share = command.byte_share;  // for the next process
    if (const lease_term* const term = monitor_->term()) {
        command.lease_duration = term->duration();
        command.lease_extended_from = term->extended_from();
    }
    if (current_->sent != command) current_->process->send(current_->sent ? encode(command) : encode(order_));
    current_->sent = command;
}

void isolated_run::on_line(std::string_view line) try {
    child_event event = decode<child_event>(line);
    child_attempt& now = *current_;
    if (event.log && event.log->is_recovery) return log_.write_recovery(name_, event.log->text);
    if (const auto& entry = event.log)
        entry->is_collapsed ? log_.write(entry->level, name_, entry->endpoint, entry->text)
                            : log_.write_uncollapsed(entry->level, name_, entry->endpoint, entry->text);
    if (!event.status) return;
    now.silent = {};
    if (event.status->blocked != now.status.blocked) {
        now.blocked = {};
        if (!event.status->blocked.empty()) log_.write(core::log_level::warning, name_, "", event.status->blocked);
    }
    if (event.status->stop_extensions != now.status.stop_extensions && monitor_->extend_stop()) now.stopping = {};
    now.status = std::move(*event.status);
    has_connected_ |= now.status.snapshot.state == route_state::running;
    ignore_stale_pause();
    if (!now.status.tables.empty()) monitor_->on_tables(now.status.tables);
    core::metric_registry::of_process().merge(now.status.metrics);
    monitor_->probes().tap.relay(std::exchange(now.status.samples, {}));
    collect_metrics();
    if (now.status.lag_answers == order_.command.lag_questions) answer_lags();
    if (now.status.controls == order_.command.controls) complete_control(now.status.control);
} catch (const std::exception&) {
    current_->killed_for = "a plugin has written to the connection with the host";
    current_->process->kill();
}

// The child reports at once after a command, but its route resumes a moment later.
void isolated_run::ignore_stale_pause() {
    if (!current_ || order_.command.is_paused || clock::now() > resumed_at_ + 500ms) return;
    core::route_snapshot& seen = current_->status.snapshot;
    if (seen.state == route_state::paused) seen.state = route_state::running, seen.cause.clear();
    seen.is_quiet = false;
}

void isolated_run::collect_metrics() {
    const route_metrics& now = current_->process->memory().probes.metrics;
    route_metrics &counted = current_->counted, &to = monitor_->probes().metrics;
    add_difference(now.latency, counted.latency, to.latency);
    add_difference(now.send_duration, counted.send_duration, to.send_duration);
    add_difference(now.reconnects, counted.reconnects, to.reconnects);
    const std::uint64_t retries = now.retries;
    to.retries += retries - counted.retries.exchange(retries);
}

void isolated_run::tick() {
    child_attempt& now = *current_;
    if (const auto how = now.process->reap()) return on_exit(*how);
    // Time in which the host itself was suspended does not count against the child.
    const clock::time_point at = clock::now();
    const clock::duration elapsed = std::min<clock::duration>(at - std::exchange(ticked_, at), 4 * tick_interval);
    if (now.killed_for.empty()) now.killed_for = breach(elapsed);
    if (!now.killed_for.empty()) now.process->kill();
    send_command();
    schedule(now.is_closed ? 2ms : tick_interval);
}

// Why the process must be killed, or an empty string.
std::string isolated_run::breach(clock::duration elapsed) {
    child_attempt& now = *current_;
    const config::isolation& limits = order_.options;
    const core::route_snapshot& seen = now.status.snapshot;
    const std::uint64_t activity =
        seen.totals.accounted() - seen.totals.in_flight + total_of(now.counted.send_duration) + now.counted.retries;
    const bool is_still = std::exchange(now.activity, activity) == activity;
    const bool is_stalled =
        is_still && seen.totals.in_flight != 0 && (seen.state == route_state::running || seen.state == route_state::draining);
    const auto exceeds = [elapsed](clock::duration& time, bool counts, std::chrono::milliseconds limit) {
        time = counts ? time + elapsed : clock::duration{0};
        return limit != 0ms && time > limit;
    };
    if (exceeds(now.blocked, is_still && !now.status.blocked.empty(), limits.hang_timeout))
        return now.status.blocked + " for longer than hang_timeout";
    if (exceeds(now.silent, true, limits.hang_timeout == 0ms ? 0ms : limits.hang_timeout + 1s))
        return "its process has not responded within hang_timeout";
    if (exceeds(now.stalled, is_stalled, limits.stall_timeout))
        return fmt::format("no message has reached the output {} within stall_timeout", order_.route.output.type);
    if (exceeds(now.stopping, order_.command.is_stopping, order_.route.shutdown_timeout + stop_grace))
        return now.status.blocked.empty() ? "did not stop in time" : now.status.blocked;
    if (limits.max_memory_bytes == 0 || now.process->resident_bytes() <= limits.max_memory_bytes) return {};
    const config::type_names names = type_names_of(order_.route);
    std::set<std::string> all = names.endpoints;
    for (const auto* more : {&names.middlewares, &names.handlers, &names.stores}) all.insert(more->begin(), more->end());
    return fmt::format("its process has exceeded max_memory_bytes ({} bytes); it runs {}", limits.max_memory_bytes, fmt::join(all, ", "));
}

void isolated_run::on_exit(const std::string& how) {
    child_attempt& last = *current_;
    collect_metrics();
    const std::string cause = last.killed_for.empty() ? how : last.killed_for;
    if (const std::string& location = last.process->crash_location(); !location.empty())
        log_.write(core::log_level::error, name_, "", how + ", " + location);
    const bool has_ended = last.status.has_ended;
    // An input that keeps no position delivers the same messages again.
    const std::uint64_t settled = total_of(last.counted.latency);
    bool has_progressed = settled > (order_.options.input_resumes ? 0 : most_settled_);
    most_settled_ = std::max(most_settled_, settled);
    core::route_snapshot seen = std::move(last.status.snapshot);
    skipped_ = last.status.skipped;
    if (!has_ended) {
        const shared_memory& memory = last.process->memory();
        if (order_.suspects) {
            history_.acquit(entries_of(memory.delivered_suspects));
            has_progressed |= history_.add(entries_of(memory.in_flight), cause, settled != 0);
        }
        // The last report was taken while the route ran, so its counters need not add up.
        core::ledger_totals& totals = seen.totals;
        totals.in_flight = 0;
        totals.received = std::max(totals.received, totals.accounted());
        totals.returned += totals.received - totals.accounted();
        if (redelivers_) returned_by_crashes_ += totals.returned;
        order_.command.is_paused |= seen.state == route_state::paused && !seen.awaits_dead_letters;
    }
    add_counters(seen, earlier_);
    earlier_.needs_operator = seen.needs_operator;
    current_.reset();
    answer_lags();
    complete_control({});
    if (!has_ended) return on_crash(cause, has_progressed);
    if (seen.state != route_state::stopped || order_.command.is_stopping) return rest(seen.state, std::move(seen.cause));
    // The child took its lease for lost. If the supervisor agrees, it stops this run.
    rest(route_state::reconnecting, std::move(seen.cause));
    schedule(2 * tick_interval);
}

void isolated_run::on_crash(const std::string& cause, bool has_progressed) {
    crashes_in_a_row_ = has_progressed ? 1 : crashes_in_a_row_ + 1;
    const auto& startup_timeout = order_.route.startup_timeout;
    const bool is_too_late = startup_timeout && !has_connected_ && most_settled_ == 0 && clock::now() - started_at_ > *startup_timeout;
    if (order_.command.is_stopping || order_.replay || is_too_late || (order_.route.drain && crashes_in_a_row_ > most_crashes_of_a_drain)) {
        log_.write(core::log_level::error, name_, "", "failed: " + cause);
        return rest(route_state::failed, cause);
    }
    const auto backoff =
        std::min(first_backoff * (1U << std::min(crashes_in_a_row_ - 1, 16U)), std::max(order_.route.reconnect_interval, first_backoff));
    log_.write_uncollapsed(core::log_level::error, name_, "", fmt::format("crashed: {}; restarting in {} ms", cause, backoff.count()));
    ++earlier_.counts["restarts"];
    if (finds_suspects_) order_.suspects = history_.limits();
    rest(route_state::reconnecting, "crashed: " + cause);
    earlier_.next_try = earlier_.since + backoff;
    schedule(backoff);
}

// The state while there is no process.
void isolated_run::rest(route_state state, std::string cause) {
    earlier_.state = state;
    earlier_.cause = std::move(cause);
    earlier_.since = std::chrono::system_clock::now();
    earlier_.next_try.reset();
    if (!core::is_final(state)) return;
    timer_.cancel();
    if (const auto once = std::exchange(on_ended_, nullptr)) once();
}

void isolated_run::stop() {
    order_.command.is_stopping = true;
    if (!current_ && on_ended_) rest(route_state::stopped, earlier_.cause);
    send_command();
}

void isolated_run::pause() {
    order_.command.is_paused = true;
    send_command();
}

void isolated_run::resume() {
    order_.command.is_paused = false;
    ++order_.command.resumptions;
    resumed_at_ = clock::now();
    ignore_stale_pause();
    send_command();
}

void isolated_run::ask_lag(std::function<void()> told) {
    if (!current_) return told();
    answer_lags();  // their askers have stopped waiting
    lag_waiters_.push_back(std::move(told));
    ++order_.command.lag_questions;
    send_command();
}

void isolated_run::control_input(std::string name, std::string request, core::control_callback done) {
    if (!current_ || control_requester_) return done({});
    control_requester_ = std::move(done);
    order_.command.control_name = std::move(name);
    order_.command.control_request = std::move(request);
    ++order_.command.controls;
    send_command();
}

void isolated_run::complete_control(const core::control_outcome& outcome) {
    if (const auto requester = std::exchange(control_requester_, nullptr)) requester(outcome);
}

void isolated_run::answer_lags() {
    for (const auto& told : std::exchange(lag_waiters_, {})) told();
}

core::route_snapshot isolated_run::snapshot() const {
    core::route_snapshot out = current_ ? current_->status.snapshot : earlier_;
    if (!current_) {
        out.is_quiet = order_.command.is_paused;
        return out;
    }
    add_counters(earlier_, out);
    // It has not ended until the process has released its files. A reload must not take a failure for a successful start.
    if (core::is_final(out.state)) out.state = out.state == route_state::failed ? route_state::reconnecting : route_state::draining;
    return out;
}

void isolated_run::complete(route_report& report) const {
    if (current_) report.blocked = current_->status.blocked;
    report.skipped += skipped_;
    report.returned_earlier += returned_by_crashes_;
}

}  // namespace mqb::host
