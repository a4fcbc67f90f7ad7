#include "core/route/stalls/front_finder.hpp"

#include "core/route/stalls/lack_of_space.hpp"
#include "core/schema/component_traits.hpp"
#include "core/step_blame.hpp"
#include "core/steps/step_place.hpp"
#include "core/text/encoding.hpp"

#include <algorithm>

namespace mqb::core {

namespace {

using front_place = front_message::place;

// The message of the flight whose retry was reported last.
std::optional<front_message> retried_inside(const flight& sent, const inner_retries::records& records) {
    std::optional<front_message> front;
    std::uint64_t latest = 0;
    const message_list messages = sent.sent_messages();
    for (std::uint32_t position = 0; !records.empty() && position < messages.count; ++position) {
        const auto found = records.find(messages[position].id);
        if (found == records.end() || found->second.number < latest) continue;
        latest = found->second.number;
        front = {front_place::failing_send, messages.copy(position), found->second.failure};
    }
    return front;
}

}  // namespace

std::string id_text(const message& subject) {
    std::string text;
    encode_uuid(text, subject.id);
    return text;
}

front_finder::front_finder(route_context& context, const route_health& health, const dispatch_queue& queue, const route_reader& reader,
                           const ledger& book, const output_inquiry& inquiry)
    : context_(context), health_(health), queue_(queue), reader_(reader), ledger_(book), inquiry_(inquiry) {}

std::optional<front_message> front_finder::find() const {
    const std::vector<flight*> flights = active_flights();
    std::optional<front_message> front = in_failing_send(flights);
    if (!front) front = in_ledger();
    if (!front) front = in_step();
    if (!front) front = in_pending_send(flights);
    if (!front) return std::nullopt;
    judge_step_failure(*front);
    add_state_of_output(*front);
    add_lack_of_space(*front);
    return front;
}

std::vector<flight*> front_finder::active_flights() const {
    std::vector<flight*> flights;
    queue_.flights().each([&](flight& one) {
        if ((one.at == flight::stage::sending || one.at == flight::stage::pausing) && !one.messages.empty()) flights.push_back(&one);
    });
    std::ranges::stable_sort(flights, {}, &flight::sequence);
    return flights;
}

flight* front_finder::flight_of(const message& subject) const {
    for (flight* const one : active_flights()) {
        const message_list messages = one->sent_messages();
        for (std::uint32_t position = 0; position < messages.count; ++position)
            if (messages[position].id == subject.id) return one;
    }
    return nullptr;
}

std::optional<front_message> front_finder::in_failing_send(const std::vector<flight*>& flights) const {
    const inner_retries::records records = context_.retries_inside.current();
    for (const flight* const one : flights) {
        const bool is_sending = one->at == flight::stage::sending;
        if (auto front = is_sending ? retried_inside(*one, records) : std::nullopt) return front;
        const std::uint32_t min_failures = is_sending ? 2 : 1;  // a second attempt may only be slow
        if (one->last_failure.failures >= min_failures)
            return front_message{front_place::failing_send, one->messages.copy(one->front), one->last_failure};
    }
    return std::nullopt;
}

std::optional<front_message> front_finder::in_ledger() const {
    const std::optional<failing_message> failing = ledger_.oldest_failing();
    if (!failing) return std::nullopt;
    return front_message{front_place::ledger, failing->subject, failing->failure, failing->is_beside_success};
}

// A failed receive names no message, and neither does a step that waits for its full store.
// It is the oldest open one, unless some step keeps messages in the normal course of its work.
std::optional<front_message> front_finder::in_step() const {
    if (const message* const held = reports_lack_of_space(health_.outage_cause()) ? ledger_.oldest_open() : nullptr)
        return front_message{front_place::step, *held, {}};
    const message* const oldest = reader_.last_failure().failures > 1 && queue_.is_empty() ? ledger_.oldest_open() : nullptr;
    if (oldest == nullptr) return std::nullopt;
    for (const middleware_definition& step : route_.input.middlewares) {
        const component_traits traits = step_traits(step, context_.environment.middlewares);
        if (traits.holds_messages || traits.holds_windows) return std::nullopt;
    }
    return front_message{front_place::step, *oldest, reader_.last_failure()};
}

bool front_finder::has_step_with_server() const {
    const auto has_server = [this](const middleware_definition& step) {
        const component_traits traits = step_traits(step, context_.environment.middlewares);
        return traits.connects || (!step.nested.empty() && !traits.takes_failures);
    };
    return std::ranges::any_of(route_.input.middlewares, has_server) || std::ranges::any_of(route_.output.middlewares, has_server);
}

// A step such as `lookup` fails each message when its server is down, so only a message that fails alone among successes is at fault.
// A failed receive is an outage too, unless the step could not have returned the message without breaking the order.
void front_finder::judge_step_failure(front_message& front) const {
    wait_reason& cause = front.failure.cause;
    const bool is_in_place = front.held_in == front_place::step;
    if (is_in_place && front.failure.error.contains(outage_note)) front.failure.is_outage = true;
    if (is_in_place && front.failure.error.contains(blame_note)) {
        cause = wait_reason::message;
    } else if (cause == wait_reason::message) {
        const bool is_in_step = front.failure.endpoint == route_.input.path || names_step(front.failure.error);
        if (is_in_step && !front.is_beside_success && has_step_with_server()) cause = wait_reason::step;
    } else if (cause == wait_reason::step && !front.failure.is_outage && !has_step_with_server()) {
        const bool keeps_order = route_.asks_for_order(consumer_side) || route_.steps_keep_order || route_.requires_exactly_once;
        if (!is_in_place || keeps_order) cause = wait_reason::message;
    }
}

// Some messages of a pending send may have been delivered. Only the output knows which.
std::optional<front_message> front_finder::in_pending_send(const std::vector<flight*>& flights) const {
    if (flights.empty()) return std::nullopt;
    const std::string named = inquiry_.merged().message_id;
    const message_list messages = flights.front()->sent_messages();
    std::uint32_t front = 0;
    for (std::uint32_t position = 0; !named.empty() && position < messages.count; ++position)
        if (id_text(messages[position]) == named) front = position;
    return front_message{front_place::pending_send, messages.copy(front), {}};
}

// What the output says of itself outranks what one outcome suggests.
void front_finder::add_state_of_output(front_message& front) const {
    setback& failure = front.failure;
    const std::string& outage = health_.outage_cause();
    const output_inquiry::report report = inquiry_.merged();
    if (failure.endpoint.empty()) failure.endpoint = route_.output.path;
    if (failure.error.empty()) failure.error = report.error.empty() ? outage : report.error;
    front.is_uncertain = failure.cause == wait_reason::response && !report.waits_for;
    front.is_unreachable = inquiry_.is_unreachable() || (!outage.empty() && !inquiry_.has_outage());
    if (front.is_unreachable) {
        failure.cause = wait_reason::connection;
        if (!outage.empty()) failure = {wait_reason::connection, {}, outage};
    } else if (report.waits_for) {
        failure.cause = *report.waits_for;
    } else if (failure.cause == wait_reason::response && inquiry_.has_outage()) {
        failure.cause = wait_reason::connection;
    } else if (failure.cause == wait_reason::response && front.is_beside_success) {
        failure.cause = wait_reason::message;
    }
}

// A full queue that fails one message among successes is that message's own destination.
void front_finder::add_lack_of_space(front_message& front) const {
    setback& failure = front.failure;
    const std::optional<std::string> obstacle = health_.dead_letter_obstacle();
    front.lacks_dead_letters = obstacle.has_value();
    if (obstacle) failure = {wait_reason::output, {}, *obstacle};
    const bool is_explained =
        failure.cause == wait_reason::throttling || (failure.cause == wait_reason::message && front.is_beside_success);
    if (!is_explained && reports_lack_of_space(failure.error)) failure.cause = wait_reason::space;
}

}  // namespace mqb::core
