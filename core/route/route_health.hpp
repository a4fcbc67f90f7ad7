// Tracks why a route is not moving messages, and reports that in its status and its log.
#pragma once

#include "core/route/outage_log.hpp"
#include "core/route/route_context.hpp"

namespace mqb::core {

// Messages that have failed and will be tried again.
struct retry_notice {
    std::string_view reason;  // may be empty
    std::size_t messages = 1;
    std::uint32_t attempts = 0;
    bool is_in_place = false;   // the route sends them again; otherwise the ledger presents them again
    bool stalls_input = false;  // as send_plan::retry_stalls_input
    bool is_exhausted = false;  // a `retry` step has given up
};

// Three conditions are independent of each other: an *outage* of a connection, a *pause*, and *trouble*, which lasts from a failed send
// to the next one that fully succeeds.
//
// Invariants:
//   - In the published state, an outage outranks a pause. After a failure of the route, the state is no longer published.
//   - Retries are logged at most every 5 s, and dead letters every 10 s. No dead letter is left out of the counts.
class route_health {
public:
    explicit route_health(route_context& context);

    // The attempt to connect everything for the first time has ended.
    void note_startup_ended(bool is_connected);
    [[nodiscard]] bool has_connected() const noexcept { return has_connected_; }
    void note_link_state(std::string_view endpoint, link_state state, std::string_view cause);
    void note_creation_failure(std::string cause);
    void note_disconnected(std::string_view cause);
    // Every connection is up again.
    void note_reconnected();
    // Empty if there is no outage.
    [[nodiscard]] const std::string& outage_cause() const noexcept { return outage_cause_; }
    [[nodiscard]] bool is_down(std::string_view endpoint) const { return outages_.is_down(endpoint); }

    // Without a failure, the operator has asked for it.
    void pause(std::optional<std::string> failure = {}, cause_code code = cause_code::other);
    void resume();
    [[nodiscard]] bool is_paused() const noexcept { return is_paused_; }
    [[nodiscard]] bool is_paused_for(cause_code code) const noexcept { return is_paused_ && pause_code_ == code; }
    [[nodiscard]] bool is_paused_by_failure() const noexcept { return is_paused_ && pause_failure_; }
    // Why the route is paused, if that is because a dead letter cannot be stored.
    [[nodiscard]] std::optional<std::string> dead_letter_obstacle() const {
        return is_paused_ && pause_code_ == cause_code::dead_letters_unwritable ? pause_failure_ : std::nullopt;
    }

    void note_retry(const retry_notice& notice);
    void note_send_succeeded() {
        if (is_in_trouble()) end_trouble();
    }
    // Logs no recovery. For a send that has ended without the output accepting anything.
    void forget_trouble();
    [[nodiscard]] bool is_in_trouble() const noexcept { return trouble_began_ns_.has_value(); }

    void note_dead_letters(std::size_t count, const failure_note& last);
    // Logs those that are not logged yet.
    void log_dead_letters();

    void publish_state();
    void stop() {
        dead_letter_timer_.cancel();
        outages_.stop();
    }
    [[nodiscard]] bool is_at_rest() const noexcept { return !dead_letter_timer_.is_pending() && outages_.is_at_rest(); }

private:
    void end_trouble();
    [[nodiscard]] const char* advice_for(const retry_notice& notice) const;

    route_context& context_;
    const route_definition& route_ = context_.definition;
    timers& clock_ = *context_.clock;
    outage_log outages_{context_.log, clock_, route_.name};
    bool has_connected_ = false;
    std::string outage_cause_;
    bool is_paused_ = false;
    std::optional<std::string> pause_failure_;
    cause_code pause_code_ = cause_code::other;
    std::optional<std::uint64_t> trouble_began_ns_;
    std::uint64_t next_retry_warning_ns_ = 0;
    std::uint64_t next_dead_letter_warning_ns_ = 0;
    std::uint64_t unlogged_dead_letters_ = 0;
    failure_note last_dead_letter_;
    callback_timer dead_letter_timer_;  // until the unlogged ones may be logged
};

}  // namespace mqb::core
