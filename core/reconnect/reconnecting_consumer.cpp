#include "core/reconnect/reconnecting_consumer.hpp"

#include "core/call_relay.hpp"
#include "core/middlewares/config_fields.hpp"

#include <algorithm>
#include <utility>

namespace mqb::core {

reconnecting_consumer::reconnecting_consumer(std::unique_ptr<consumer> leaf, mailbox& box, timers& clock, std::uint64_t longest_pause_ns)
    : reconnecting(std::move(leaf), box, clock, longest_pause_ns), activity_(clock) {
    lag_.self = this;
    lag_.id = "lag";
    lag_.request = "{}";
    lag_.done = [](call& c, status answer) noexcept { static_cast<lag_op&>(c).self->measured(answer); };
    receive_.self = this;
    receive_.done = [](call& c, status answer) noexcept {
        auto& op = static_cast<receive_op&>(c);
        if (!op.self->received(answer)) return;
        receive_call* upper = std::exchange(op.upper, nullptr);
        upper->done(*upper, answer);
    };
}

status reconnecting_consumer::control(control_call& c) {
    if (c.id == source_activity::control_name) return describe_activity(c);
    if (c.id != lag_.id || !lag_.in_flight || lag_.joined) return reconnecting::control(c);
    lag_.joined = &c;
    return status::pending;
}

status reconnecting_consumer::describe_activity(control_call& c) {
    const auto request = config_fields::read(c.request);
    if (!request) return status::rejected;
    const auto nanoseconds_of = [&](std::string_view name) {
        const double milliseconds = std::clamp(request->number(name).value_or(0), 0.0, 1e13);
        return static_cast<std::uint64_t>(milliseconds) * 1'000'000;
    };
    const std::uint64_t time = nanoseconds_of("time_ms");
    const std::uint64_t quiet_time = nanoseconds_of("quiet_ms");
    if (!activity_.is_in_outage(quiet_time) && !activity_.is_caught_up(time, quiet_time)) measure_lag();
    const bool is_caught_up = !activity_.is_in_outage(quiet_time) && activity_.is_caught_up(time, quiet_time);
    return is_caught_up ? status::ok : status::retry;
}

void reconnecting_consumer::measure_lag() {
    if (has_pending_control() || is_stopped()) return;
    lag_.in_flight = true;
    lag_.texts.clear();
    const status answer = reconnecting::control(lag_);
    if (answer != status::pending) measured(answer);
}

void reconnecting_consumer::measured(status answer) {
    lag_.in_flight = false;
    const auto response = config_fields::read(lag_.answer);
    const bool is_complete = answer == status::ok && response && !response->truth("partial", false);
    activity_.on_lag(is_complete ? lag_of(lag_.answer) : std::nullopt);
    control_call* const joined = std::exchange(lag_.joined, nullptr);
    if (!joined) return;
    joined->answer = lag_.answer;
    joined->done(*joined, answer);
}

void reconnecting_consumer::on_state(bool connected, std::string_view cause) {
    activity_.on_connection(connected);
    reconnecting::on_state(connected, cause);
}

void reconnecting_consumer::start_waiting() {
    activity_.on_connection(is_up());
    while (!waiting_settles_.empty() && is_up()) {
        const waiting_settle next = waiting_settles_.front();
        waiting_settles_.pop_front();
        const status answer = next.cancelled ? status::cancelled : start_settle(*next.upper);
        if (answer != status::pending) next.upper->done(*next.upper, answer);
    }
    if (receive_.upper && !receive_.asked && is_up()) {
        receive_call& upper = *receive_.upper;
        status answer = status::cancelled;
        if (receive_.cancelled || is_stopped())
            receive_.upper = nullptr;
        else
            answer = receive(upper);
        if (answer != status::pending) upper.done(upper, answer);
    }
}

status reconnecting_consumer::receive(receive_call& c) {
    receive_.upper = &c;
    receive_.cancelled = false;
    if (!is_up()) {
        if (is_stopped()) return receive_.upper = nullptr, status::cancelled;
        return status::pending;
    }
    prepare_relay(receive_, c);
    receive_.asked = true;
    activity_.on_receive();
    begin_call();
    status answer = leaf().receive(receive_);
    if (answer == status::pending || !received(answer)) return status::pending;
    receive_.upper = nullptr;
    return answer;
}

// True: the caller gets this answer; false: the connection was lost and the receive waits for the next one.
bool reconnecting_consumer::received(status& answer) {
    receive_.asked = false;
    end_call();
    if (answer == status::disconnected || (answer == status::cancelled && !is_up())) {
        lost(receive_.texts.best(whole_call));
        if (!receive_.cancelled && !is_stopped()) return false;
        answer = status::cancelled;
    } else {
        if (answer == status::ok) has_worked();
        if (answer == status::ok && receive_.batch) activity_.on_batch(receive_);
        if (answer == status::retry) activity_.on_failed_receive();
        reconnect_if_idle();
    }
    receive_.upper->messages = receive_.messages;
    receive_.upper->batch = receive_.batch;
    if (!receive_.texts.empty()) std::swap(receive_.upper->texts, receive_.texts);
    return true;
}

status reconnecting_consumer::settle(settle_call& c) {
    if (is_up()) return start_settle(c);
    if (is_stopped()) return status::cancelled;  // nothing recorded: every outcome says so
    waiting_settles_.push_back({&c});
    return status::pending;
}

status reconnecting_consumer::start_settle(settle_call& upper) {
    settle_op& op = ops_.take([this](settle_op& made) {
        made.self = this;
        made.done = [](call& c, status answer) noexcept {
            auto& ended = static_cast<settle_op&>(c);
            settle_call& above = *ended.upper;
            const status told = ended.self->settled(ended, answer);
            above.done(above, told);
        };
    });
    op.upper = &upper;
    op.batch = upper.batch;
    op.entries = upper.entries;
    op.outcomes = upper.outcomes;
    begin_call();
    const status answer = leaf().settle(op);
    op.in_flight = answer == status::pending;
    return op.in_flight ? answer : settled(op, answer);
}

// The answer for the caller. Where the connection was lost: ok, the outcomes decide.
status reconnecting_consumer::settled(settle_op& op, status answer) {
    end_call();
    op.in_flight = false;
    if (!op.texts.empty()) std::swap(op.upper->texts, op.texts);
    op.texts.clear();
    ops_.give_back(op);
    if (answer == status::ok) has_worked();
    if (answer != status::disconnected) return reconnect_if_idle(), answer;
    lost(op.upper->texts.best(whole_call));
    return status::ok;
}

void reconnecting_consumer::cancel_in_flight() {
    if (receive_.asked) leaf().cancel(receive_);
    ops_.each([this](settle_op& op) {
        if (op.in_flight) leaf().cancel(op);
    });
}

void reconnecting_consumer::cancel_started(call& c) {
    if (lag_.joined == &c) return cancel(lag_);
    if (receive_.upper == &c) {
        receive_.cancelled = true;
        if (receive_.asked)
            leaf().cancel(receive_);
        else
            post_parked();
        return;
    }
    if (settle_op* op = ops_.find([&](const settle_op& o) { return o.in_flight && o.upper == &c; })) return leaf().cancel(*op);
    for (waiting_settle& w : waiting_settles_)
        if (w.upper == &c) w.cancelled = true, post_parked();
}

void reconnecting_consumer::answer_waiting() {
    for (const waiting_settle& w : std::exchange(waiting_settles_, {})) {
        if (w.cancelled || is_stopped())
            w.upper->done(*w.upper, status::cancelled);
        else
            waiting_settles_.push_back(w);
    }
    if (receive_.upper && !receive_.asked && (receive_.cancelled || is_stopped())) {
        receive_call* upper = std::exchange(receive_.upper, nullptr);
        upper->done(*upper, status::cancelled);
    }
}

}  // namespace mqb::core
