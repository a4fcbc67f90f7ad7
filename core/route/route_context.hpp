// The definition of a route and the services that all its parts use.
#pragma once

#include "core/chain_links.hpp"
#include "core/limits/limit_meter.hpp"
#include "core/route/operator_requests.hpp"
#include "core/route/route_status.hpp"
#include "core/route/route_waiter.hpp"
#include "core/route/stalls/inner_retries.hpp"
#include "core/route_observer.hpp"
#include "core/waiting/resume_notes.hpp"

namespace mqb::core {

// The log of a route that borrows its output. While it connects, the output's warnings either repeat those of the lending route
// or report that route as a second writer, so they are logged at debug level.
struct borrower_log final : logger {
    explicit borrower_log(logger& target) : to(target) {}
    [[nodiscard]] log_level lowest() const noexcept override { return to.lowest(); }
    void write(log_level level, std::string_view route, std::string_view endpoint, std::string_view text) noexcept override {
        const bool is_expected = level == log_level::warning && endpoint.starts_with("output") && is_connecting;
        to.write(is_expected ? log_level::debug : level, route, endpoint, text);
    }
    [[nodiscard]] std::string without_secrets(std::string_view text) const override { return to.without_secrets(text); }
    void write_recovery(std::string_view route, std::string_view text) noexcept override { to.write_recovery(route, text); }
    logger& to;
    std::atomic<bool> is_connecting{true};
};

// The three moments at which all parts of a route must react together. Each may be empty.
struct route_hooks {
    std::function<void()> on_failure;     // once, inside route_context::fail
    std::function<void()> on_late;        // see route_shutdown
    std::function<void()> before_events;  // see route_waiter
};

// It holds nothing about messages, and outlives every part. Invariant: only the first failure counts.
class route_context {
public:
    route_context(route_definition written, const route_environment& in, route_hooks hooks);

    void fail(std::string cause, bool needs_operator = false, cause_code code = cause_code::other);
    // For a failure that a restart would repeat.
    void fail_permanently(std::string cause, cause_code code = cause_code::other) { fail(std::move(cause), true, code); }
    // The cause is the explanation of `failed`, or else `problem` with the name of `answer`.
    void fail_call(std::string_view path, const call& failed, std::string_view problem, core::status answer);
    void warn(std::string_view path, std::string_view text) { log.write(log_level::warning, definition.name, path, text); }

    [[nodiscard]] bool is_interrupted() const noexcept { return requests.wants_stop() || shutdown.has_failed(); }
    // Whether the input is read only until it is empty.
    [[nodiscard]] bool drains() const noexcept { return definition.drain || shutdown.empties_source(); }
    // The time for an observer's latencies. Without one, the clock is not read.
    [[nodiscard]] std::uint64_t observed_ns() const noexcept { return observer != nullptr ? clock->now_steady() : 0; }
    // Of both ledgers. Any thread.
    [[nodiscard]] ledger_totals totals() const noexcept;
    void publish_bytes(std::uint64_t bytes) noexcept { bytes_in_flight.add(bytes - bytes_in_flight.get()); }

    const bool uses_stamps;
    const route_definition definition;
    const route_environment environment;
    const waiting_place waits_in;
    const bool reads_waiting_store;
    const std::unique_ptr<resume_notes> notes;                    // null unless the route has a waiting_room
    route_observer* const observer = environment.observer.get();  // may be null
    route_points* const points = observer != nullptr ? observer->points() : nullptr;
    borrower_log log_of_borrower{environment.log};
    logger& log = definition.borrows_output ? log_of_borrower : environment.log;
    mailbox box;
    const std::unique_ptr<timers> clock = environment.clock_for(box);
    route_waiter waiter;
    route_shutdown shutdown;
    route_status status;
    operator_requests requests{box, shutdown};
    ledger_counters counters;
    ledger_counters counters_of_stored;  // of the messages that come back from the waiting_store
    counter bytes_in_flight;
    limit_meter meter;
    inner_retries retries_inside{*clock};
    chain_links links;  // of nested endpoints and middlewares, except those of workers

private:
    [[nodiscard]] bool hand_over_overdue_stop();

    const std::function<void()> on_failure_;
};

// The explanation of a call, or else the name of its answer.
[[nodiscard]] std::string explanation_of(const call& ended, status answer);

}  // namespace mqb::core
