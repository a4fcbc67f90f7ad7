#include "core/route/stalls/stall_watch.hpp"

#include "core/route/stalls/lack_of_space.hpp"
#include "core/schema/component_description.hpp"
#include "core/text/encoding.hpp"
#include "core/text/readable.hpp"

#include <algorithm>

namespace mqb::core {

namespace {

using namespace std::chrono_literals;

constexpr auto look_interval = 1s;
constexpr auto min_time_in_front = 3s;
constexpr auto stall_log_interval = 1min;
constexpr auto drain_patience = 5min;
constexpr std::uint64_t max_last_messages = 8;  // of a drain; if more of them wait, it is taken for an outage
constexpr auto replay_patience = 30s;
constexpr auto min_silence = 20s;       // of an output that reports no failure
constexpr auto loss_search_time = 25s;  // in which isolating_publisher finds which of several messages loses the connection

std::string_view outlook_for(wait_reason cause) {
    switch (cause) {
        case wait_reason::message: return "it is retried until its error is corrected";
        case wait_reason::connection: return "connecting succeeds, but each attempt to send it loses the connection";
        case wait_reason::throttling: return "the route continues when the destination stops throttling or has room";
        case wait_reason::space: return space_remedy;
        case wait_reason::response: return "the route continues when the output responds";
        case wait_reason::step: return "the route continues when its step works again";
        case wait_reason::limit:
        case wait_reason::output: break;
    }
    return "the route continues when the output accepts messages again";
}

// The front of a send that is retried in place moves only when a message has got through.
bool may_take_turns(const front_message& front) {
    const wait_reason cause = front.failure.cause;
    return front.held_in != front_message::place::failing_send && cause != wait_reason::message && cause != wait_reason::response;
}

// The server or the step responds, but only a later success could show that the message is the cause.
bool awaits_witness(const front_message& front) {
    const wait_reason cause = front.failure.cause;
    return (cause == wait_reason::output || cause == wait_reason::step) && !front.lacks_dead_letters;
}

bool is_zero(const std::optional<source_lag>& lag) { return lag && lag->messages.value_or(0) == 0 && lag->bytes.value_or(0) == 0; }

std::string stall_summary(const route_stall& stall) {
    return "the message " + stall.message_id + " (" + std::to_string(stall.message_size) + " bytes)" +
           (stall.error.empty() ? "" : ": " + stall.error) + "; " + stall.remedy;
}

}  // namespace

stall_watch::stall_watch(route_context& context, const route_health& health, const send_plan& plan, const dispatch_queue& queue,
                         const route_reader& reader, const input_chain& input,
                         const std::vector<position_exchange::destination>& destinations)
    : context_(context), plan_(plan), queue_(queue), reader_(reader), ledger_(*input.book), source_(input.leaf),
      inquiry_(destinations, clock_), finder_(context, health, queue, reader, ledger_, inquiry_) {}

void stall_watch::start_timer() {
    if (!context_.shutdown.is_stopping()) timer_.start_after(to_ns(look_interval));
}

void stall_watch::stop() {
    timer_.cancel();
    forget();
}

void stall_watch::forget() {
    if (seen_ && seen_->is_stall) context_.status.set_stall(std::nullopt);
    seen_.reset();
}

void stall_watch::look() {
    if (context_.shutdown.is_stopping()) return;
    const std::optional<front_message> front = finder_.find();
    const bool was_missed = seen_ && std::exchange(seen_->was_missed, !front);
    if (!front && awaits_redelivery()) {
        inquiry_.ask();
        return start_timer();
    }
    if (!front) {
        if (seen_ && !was_missed && !ledger_.is_empty()) return start_timer();  // it may be between two sends
        inquiry_.forget();
        return forget();
    }
    start_timer();
    const std::uint64_t now = clock_.now_steady();
    const std::uint64_t delivered = context_.counters.delivered.get() + context_.counters.replied.get();
    const bool is_same_wait = seen_ && (seen_->id == front->subject.id || seen_->delivered == delivered);
    if (!is_same_wait) observe(*front, now);
    observation& seen = *seen_;
    seen.id = front->subject.id;
    seen.delivered = may_take_turns(*front) ? std::optional{delivered} : std::nullopt;
    if (!is_same_wait) return;
    if (front->failure.cause == wait_reason::connection) seen.has_lost_connection = true;
    inquiry_.ask();
    const std::uint64_t received = context_.counters.received.get();
    if (std::exchange(seen.received, received) != received) seen.received_ns = now;
    if (front->is_beside_success && seen.received_ns != now) context_.requests.refresh_lag();
    seen.is_stall = now - seen.in_front_ns >= to_ns(min_time_in_front) && is_stall(*front, now - seen.since_ns);
    const std::optional<route_stall> stall = seen.is_stall ? std::optional{describe(*front)} : std::nullopt;
    context_.status.set_stall(stall);
    if (stall) log(*stall, seen);
    limit_drain(*front, seen);
    limit_replay(*front, seen);
}

// An aborted transaction takes the message out of the route for a while. The stall lasts as long as the output still names it.
bool stall_watch::awaits_redelivery() const {
    if (!route_.requires_exactly_once || !seen_ || !seen_->is_stall) return false;
    const output_inquiry::report report = inquiry_.merged();
    std::string id;
    encode_uuid(id, seen_->id);
    return report.waits_for && report.message_id == id;
}

void stall_watch::observe(const front_message& front, std::uint64_t now) {
    const bool continues_wait = seen_ && seen_->has_lost_connection;
    const observation next{.id = front.subject.id,
                           .since_ns = continues_wait ? seen_->since_ns : now,
                           .since_wall_ns = continues_wait ? seen_->since_wall_ns : clock_.now_wall(),
                           .in_front_ns = now,
                           .received_ns = now,
                           .has_lost_connection = front.failure.cause == wait_reason::connection};
    forget();
    seen_ = next;
}

// A send may be pending for long because a step delays it, or because its output collects messages.
bool stall_watch::is_stall(const front_message& front, std::uint64_t age_ns) const {
    if (age_ns < to_ns(min_stall_age)) return false;
    if (!front.failure.is_alone) return age_ns >= to_ns(loss_search_time);
    if (front.held_in != front_message::place::pending_send || front.failure.cause != wait_reason::response) return true;
    const bool is_silent = seen_->is_stall || inquiry_.silence_ns() >= to_ns(min_silence);  // a timeout starts a new send
    return is_silent && (!may_collect_messages(route_) || !queue_.wants_more());
}

std::optional<front_message> stall_watch::stalled_front() const {
    if (!seen_ || !seen_->is_stall) return std::nullopt;
    std::optional<front_message> front = finder_.find();
    return front && front->subject.id == seen_->id ? front : std::nullopt;
}

route_stall stall_watch::describe(const front_message& front) const {
    using std::chrono::system_clock;
    const setback& failure = front.failure;
    const std::chrono::nanoseconds since{seen_ ? seen_->since_wall_ns : 0};
    const std::string refusal = skip_refusal(front);
    const std::string limit = reached_limit(front);
    route_stall stall;
    stall.waits_for = limit.empty() || failure.cause == wait_reason::message ? failure.cause : wait_reason::limit;
    stall.since = system_clock::time_point{std::chrono::duration_cast<system_clock::duration>(since)};
    if (!failure.error.empty()) stall.error = readable((failure.endpoint.empty() ? "" : failure.endpoint + ": ") + failure.error);
    stall.message_id = id_text(front.subject);
    stall.message_size = front.subject.payload.size;
    stall.can_skip = refusal.empty();
    stall.remedy = remedy_for(front, stall.can_skip);
    const bool has_other_remedy = front.is_unreachable || front.lacks_dead_letters || failure.cause == wait_reason::space;
    if (!stall.can_skip && !has_other_remedy) stall.remedy += "; it cannot be skipped, because " + refusal;
    if (!limit.empty()) stall.remedy = "no other message is read, because those that wait have reached " + limit + "; " + stall.remedy;
    return stall;
}

// A limit matters only if the other messages would get through. A source does not report its own, but shows it by keeping a backlog.
std::string stall_watch::reached_limit(const front_message& front) const {
    if (!front.is_beside_success || front.is_unreachable || !seen_) return {};
    if (clock_.now_steady() - seen_->received_ns < to_ns(min_stall_age) / 2) return {};
    if (!ledger_.has_room_for_bytes()) return route_.byte_share != 0 ? "the route's share of memory_limit" : "max_in_flight_bytes";
    const std::optional<source_lag> lag = context_.requests.lag();
    const bool has_backlog = lag && (lag->messages.value_or(0) != 0 || lag->bytes.value_or(0) != 0);
    const bool is_withheld = has_backlog && queue_.wants_more() && !context_.requests.wants_pause();
    return !ledger_.has_room() || is_withheld ? "the input's limit of unacknowledged messages, such as its max_in_flight" : "";
}

std::string stall_watch::remedy_for(const front_message& front, bool can_skip) const {
    if (front.failure.cause == wait_reason::space) return std::string{space_remedy};
    if (front.lacks_dead_letters) return "the route continues when its dead letters can be written again";
    if (front.is_unreachable) return std::string{outage_remedy};
    const bool is_at_fault = front.failure.cause == wait_reason::message;
    std::string remedy{outlook_for(front.failure.cause)};
    if (!front.failure.is_alone) remedy += ", and a later message of the same send may be the cause";
    if (!can_skip) return remedy;
    remedy += is_at_fault ? "; " : "; if this message is the cause, ";
    remedy += "`mqbridge skip " + route_.name + ' ' + id_text(front.subject) + "` makes it a dead letter";
    const bool allows_limit = route_.max_deliveries == 0 && !route_.requires_exactly_once && !context_.uses_stamps;
    if (allows_limit && (is_at_fault || front.is_beside_success))
        remedy += "; to give up such messages automatically, set max_deliveries on the route";
    return remedy;
}

std::string stall_watch::skip_refusal(const front_message& front) const {
    const auto& target = route_.dead_letters.endpoint;
    if (route_.on_error == error_policy::stop) return "the route has on_error: stop, which allows no dead letter";
    if (route_.on_error == error_policy::reject && (source_.dispositions & bit(disposition::reject)) != 0)
        return "the route has on_error: reject, which allows no dead letter";
    if (target ? target->type == "null" : context_.environment.dead_letters == nullptr) return "the route keeps no dead letters";
    if (!plan_.can_reject) return "a step of the input cannot pass a message on to the dead letters";
    if (const std::string option = final_commit_option(route_.output, context_.environment.endpoints); !option.empty())
        return "the output's " + option + " commits all messages or none";
    if (front.lacks_dead_letters) return "no dead letter can be stored";
    if (front.is_unreachable) return "connecting fails, so no message is known to be at fault";
    if (front.is_uncertain && (route_.requires_exactly_once || context_.uses_stamps))
        return "it is uncertain whether the output has committed it";
    return {};
}

// An outage has its own warnings, and a silent output may only be slow, so their first line comes after a minute.
void stall_watch::log(const route_stall& stall, observation& seen) {
    const std::uint64_t now = clock_.now_steady();
    const bool is_urgent = stall.waits_for != wait_reason::response && (stall.can_skip || stall.waits_for != wait_reason::connection);
    if (now < seen.next_log_ns || (!is_urgent && now - seen.since_ns < to_ns(stall_log_interval))) return;
    seen.next_log_ns = later(now, to_ns(stall_log_interval));
    const std::string seconds = std::to_string((now - seen.since_ns) / to_ns(1s));
    context_.log.write_uncollapsed(
        log_level::warning, route_.name, {},
        "stalled for " + seconds + " s (" + std::string{to_text(stall.waits_for)} + ") at " + stall_summary(stall));
}

// The route file has set a limit of its own, which keeps its meaning.
bool stall_watch::is_given_up_in_time(const front_message& front) const {
    const auto takes_failures = [&](const middleware_definition& step) {
        return step_traits(step, context_.environment.middlewares).takes_failures;
    };
    const bool reaches_dlq =
        front.held_in == front_message::place::failing_send && std::ranges::any_of(route_.output.middlewares, takes_failures);
    return route_.max_deliveries != 0 || front.failure.is_limited || reaches_dlq;
}

void stall_watch::limit_drain(const front_message& front, observation& seen) {
    const bool has_failed_again = std::exchange(seen.failures, front.failure.failures) != front.failure.failures;
    const bool is_at_fault = front.failure.cause == wait_reason::message;
    const bool has_few_messages = route_.drain && awaits_witness(front) && context_.counters.in_flight.get() <= max_last_messages;
    if (has_few_messages && !ledger_.leaf_is_at_end()) context_.requests.refresh_lag();
    // A route whose sends are all taken stops reading, so only the lag can show that its input has no more.
    const bool may_be_at_fault = has_few_messages && (ledger_.leaf_is_at_end() || is_zero(context_.requests.lag()));
    if (!route_.drain || !(is_at_fault || may_be_at_fault)) return seen.own_since_ns.reset();
    const std::uint64_t now = clock_.now_steady();
    seen.own_since_ns = seen.own_since_ns.value_or(now);
    const bool uses_attempts = front.failure.cause != wait_reason::output && !front.failure.is_outage;
    if (!has_failed_again || now - *seen.own_since_ns < to_ns(drain_patience) || (uses_attempts && is_given_up_in_time(front))) return;
    route_stall stall = describe(front);
    stall.remedy = std::string{"it stays unacknowledged; correct the error, "} + (is_at_fault ? "set max_deliveries on the route, " : "") +
                   "or use `mqbridge skip` while the route runs";
    context_.fail_permanently("the drain gives up after five minutes of failures at " + stall_summary(stall));
}

void stall_watch::limit_replay(const front_message& front, observation& seen) {
    const wait_reason cause = front.failure.cause;
    const bool loses_connection = cause == wait_reason::connection && !front.is_unreachable;
    const bool uses_no_attempt = loses_connection || cause == wait_reason::output || cause == wait_reason::step;
    if (route_.replayed_route.empty() || !uses_no_attempt) return seen.losing_since_ns.reset();
    const std::uint64_t now = clock_.now_steady();
    seen.losing_since_ns = seen.losing_since_ns.value_or(now);
    if (now - *seen.losing_since_ns < to_ns(replay_patience)) return;
    route_stall stall = describe(front);
    stall.remedy = "it stays in the store; correct the cause, or edit or purge it, and replay again";
    const std::string reason = loses_connection ? "each attempt loses the connection" : "each attempt fails";
    context_.fail_permanently("the replay gives up, because " + reason + " at " + stall_summary(stall));
}

}  // namespace mqb::core
