// The part of the dispatcher that decides whether a failure concerns the messages or the server.
#include "http_sink/dispatcher.hpp"

#include <mqb/independent.h>
#include <mqb/base/quotations.hpp>

namespace mqb::http_sink {

namespace {

outcome retry_outcome_of(const batch& failed) { return retry_outcome(describe_failure(failed), failed.response.retry_after); }

// For a status that holds its message back for as long as the server repeats it.
std::string describe_with_remedy(const http_client::transfer& failed) {
    return sdk::join(describe_failure(failed), "; if this status concerns single messages, set `reject_statuses: [", failed.response.status,
                     "]` to dead-letter them");
}

// The step that waits for the response may let no later message pass, whose success could show that the server works.
bool holds_later_messages(const batch& failed) noexcept { return failed.wants_replies(); }

sdk::message_id first_id_of(const batch& messages) noexcept { return id_of(messages, 0); }

}  // namespace

void dispatcher::decide_by_status(batch& failed) {
    const settings& config = session_.settings();
    const int status = failed.response.status;
    if (std::ranges::count(config.reject_statuses, status) != 0) return decide_rejected(failed);
    if (status == 401 && failed.selects_credentials()) return decide_refused_own_login(failed);
    if ((status == 401 || config.is_retryable(status)) && isolate(failed, describe_failure(failed))) return;
    if (status == 401 || status == 407) return decide_refused_login(failed);
    if (config.is_retryable(status)) return decide_unavailable(failed);
    if (status == 417 && config.expect_continue) return hold(failed, describe_failure(failed) + "; remove expect_continue");
    if (names_message(status)) return decide_rejected(failed);
    decide_doubtful(failed);
}

// The backoff does not grow while the server accepts a part of each batch.
void dispatcher::throttle(const batch& failed, const std::string& reason) {
    if (failed.response.is_success() && failed.has_outcome(0)) note_success(failed);
    back_off(failed, reason);
    return_unsent(failed, reason);
}

void dispatcher::hold(const batch& failed, const std::string& reason) {
    back_off(failed, reason);
    report_disconnected(failed.response.status, reason);
    return_unsent(failed, reason);
}

// The host is the same for every message, so the rest of the batch would fail in the same way.
void dispatcher::decide_unsent(const batch& failed) {
    if (failed.lacks_token()) return decide_refused_login(failed);
    if (waits_in_outage() && !has_callers_) return hold(failed, describe_failure(failed));
    withdraw(*failed.parts_.back().send, retry_outcome_of(failed));
    conclude(failed, retry_outcome_of(failed));
}

void dispatcher::decide_incomplete(batch& failed) {
    if (failed.response.failure == http_client::fault::not_connected) return decide_unsent(failed);
    if (failed.response.failure == http_client::fault::too_large) return conclude(failed, refused_outcome(describe_failure(failed)));
    if (failed.response.failure == http_client::fault::interrupted) note_failure(failed, false);
    conclude_uncertain(failed, describe_failure(failed));
}

void dispatcher::conclude_uncertain(batch& failed, std::string reason) {
    if (!failed.is_cancelled()) note_unanswered(failed);
    if (!wait_for_silent_server(failed)) conclude(failed, uncertain_outcome(std::move(reason)));
}

// The request may have arrived, and is sent again: by the client, the dispatcher, the route or the route's caller.
void dispatcher::note_unanswered(const batch& request) {
    for (std::uint32_t index = 0; index < request.size(); ++index) {
        const batch::location place = request.locate(index);
        mqb_outcome& entry = place.call.outcome(place.index);
        if (entry.result == MQB_UNSENT) entry.flags |= MQB_MAY_HAVE_ARRIVED;
    }
    const bool only_reads = request.request.method == "GET" || request.request.method == "HEAD";
    if (!only_reads) report_repeats(request.size(), "a request without a complete response is sent again");
}

// For a request that may have arrived. Returns false if the caller must conclude it, which uses an attempt.
bool dispatcher::wait_for_silent_server(batch& failed) {
    const bool is_silent = failed.response.status == 0 && failed.response.failure == http_client::fault::interrupted;
    if (!is_silent || needs_failure(failed) || failed.is_cancelled()) return false;
    if (!waits_in_outage() && failed.size() == 1) return false;
    bool is_halved = false;
    if (!policy_.keeps_order || !waits_in_outage()) {
        note_failed_messages(failed);
        is_halved = hides_failing_message(failed);
        if (!is_halved && (history_.is_at_fault(first_id_of(failed)) || !is_outage(failed))) return false;
    }
    const std::string reason = describe_failure(failed);
    if (is_halved)
        split(failed, reason);
    else if (!policy_.keeps_order)
        return_unsent(failed, reason);
    else if (!isolate(failed, reason))
        hold(failed, reason);
    return true;
}

// The batch keeps failing while others succeed. No other can pass it in an ordered output, so there a long run of failures has to do.
bool dispatcher::hides_failing_message(const batch& failed) const {
    if (failed.size() == 1) return false;
    const sdk::message_id first = first_id_of(failed);
    return history_.is_at_fault(first) || (policy_.keeps_order && history_.failures_of(first) >= 2 * failure_history::min_failures);
}

void dispatcher::note_failed_messages(const batch& failed) {
    for (std::uint32_t index = 0; index < failed.size(); ++index)
        history_.note_failure(id_of(failed, index), failed.response.status, failed.number_);
}

// For a failure whose message is not known to be at fault.
bool dispatcher::is_outage(const batch& failed) const { return waits_in_outage() && !destinations_.is_at_fault(failed.request.url); }

// Keys of an output pass each other. A lookup asks for a whole batch at once, but may read no further while a part of it fails.
bool dispatcher::blames_without_witness(const batch& failed, bool suggests_outage) {
    return pace_.blames(first_id_of(failed), suggests_outage || (pace_.has_spread() && !holds_later_messages(failed)));
}

void dispatcher::decide_refused_login(const batch& failed) {
    const std::string reason = failed.response.status == 401 ? describe_with_remedy(failed) : describe_failure(failed);
    if (!is_proxied(failed)) {
        back_off(failed, describe_failure(failed));
        report_disconnected(failed.response.status, reason);
    }
    return_unsent(failed, reason);
}

// The credentials came from the message, so other messages may succeed. A caller that waits is told that its request was refused.
void dispatcher::decide_refused_own_login(const batch& failed) {
    const bool blames_message = has_callers_ || breaker_.is_singled_out(first_id_of(failed));
    if (blames_message) return conclude(failed, refused_outcome(describe_failure(failed)));
    const std::string reason = describe_with_remedy(failed);
    note_failure(failed, false);
    report_disconnected(failed.response.status, reason);
    return_unsent(failed, reason);
}

// An unsent message does not count towards max_deliveries. A component that waits for the response needs the failure instead.
bool dispatcher::needs_failure(const batch& failed) const noexcept {
    return has_callers_ || (failed.wants_replies() && !waits_in_outage());
}

void dispatcher::return_unsent(const batch& failed, std::string reason, std::chrono::nanoseconds backoff) {
    if (needs_failure(failed)) return conclude(failed, retry_outcome(std::move(reason), failed.response.retry_after));
    first_undecided_send(failed).unsent_reason = std::move(reason);
    conclude(failed, {.delay = backoff});
}

// The server may forbid, lack or have moved either everything, as a proxy without its backend does, or only what this message asks for.
// A caller that waits is told at once, unless it is the output's own request that is denied.
void dispatcher::decide_doubtful(batch& failed) {
    const int status = failed.response.status;
    const bool is_denial = status == 403 || status == 301 || status == 308;
    const bool denies_output = is_denial && !failed.selects_target() && !failed.selects_credentials();
    const sdk::message_id first = first_id_of(failed);
    if (has_callers_ && (!denies_output || breaker_.is_singled_out(first))) return decide_rejected(failed);
    const bool may_find_witness = !requires_order_ && !policy_.keeps_order && !holds_later_messages(failed);
    if (!is_denial && !may_find_witness) {
        if (failed.size() > 1 && !failed.selects_target()) return split(failed, describe_failure(failed));
        if (blames_without_witness(failed, failed.suggests_outage)) return reject(failed, describe_failure(failed));
    }
    note_failed_messages(failed);
    const bool is_denied_again = is_denial && !denies_output && history_.failures_of(first) > 1;
    if (is_denied_again && !may_find_witness && blames_without_witness(failed, breaker_.is_tripped()))
        return reject(failed, describe_failure(failed));
    if (failed.size() == 1) history_.isolate(first);
    // The second verdict leaves time to notice a server that fails at random.
    if (history_.is_at_fault(first) && history_.note_verdict(first)) return split(failed, describe_failure(failed));
    // A lookup may find nothing for many messages in a row, which must not delay the others.
    if (is_denial || !failed.wants_replies()) note_failure(failed, denies_output && !has_callers_);
    const std::string reason = describe_with_remedy(failed);
    report_disconnected(status, reason);
    if (!failed.suggests_outage && (has_callers_ || !is_outage(failed)))
        return conclude(failed, retry_outcome(reason, failed.response.retry_after));
    first_undecided_send(failed).unsent_reason = reason;
    conclude(failed, {.delay = history_.backoff_of(first)});
}

void dispatcher::decide_unavailable(batch& failed) {
    const int status = failed.response.status;
    if (status == 429 && has_own_destination(failed)) return throttle_destination(failed);
    const bool names_delay = failed.response.retry_after.count() > 0;
    const bool is_throttled = is_proxied(failed) ? status == 429 && names_delay : status == 429 || names_delay;
    if (is_throttled)
        back_off(failed, describe_failure(failed));
    else if (suggests_overload(status))
        note_failure(failed, false);
    if (suggests_overload(status) && is_outage(failed) && !has_callers_) return return_unsent(failed, describe_with_remedy(failed));
    if (status == 429 || awaits_isolation(failed)) return return_unsent(failed, describe_failure(failed));
    const sdk::message_id first = first_id_of(failed);
    const bool may_find_witness = !requires_order_ && !holds_later_messages(failed) && (!policy_.keeps_order || policy_.sends_probes);
    if (is_outage(failed) && !has_callers_ && !names_message(status)) {
        const bool is_blamed =
            may_find_witness ? history_.fails_among_successes(first) : blames_without_witness(failed, /*suggests_outage=*/false);
        if (!is_blamed) {
            if (!failed.wants_replies()) note_failure(failed, false);  // as in decide_doubtful
            return return_unsent(failed, describe_with_remedy(failed), history_.backoff_of(first));
        }
        if (!may_find_witness && failed.size() > 1) return split(failed, describe_failure(failed));
        history_.note_verdict(first);
    }
    conclude(failed, retry_outcome_of(failed));
}

void dispatcher::decide_rejected(batch& failed) {
    note_success(failed);
    const int status = failed.response.status;
    const bool blames_content = status == 400 || status == 413 || status == 422;
    if (!blames_content) return reject(failed, describe_failure(failed));
    report_halving(failed);
    split(failed, describe_failure(failed));
}

void dispatcher::note_success(const batch& finished) {
    if (finished.request_count_ == 0) return;
    history_.note_success(finished.number_);
    destinations_.note_success(finished.request.url, finished.number_);
    const bool releases_backlog = throttled_.note_success(finished.request.url, finished.number_);
    if (releases_backlog) breaker_.narrow();
    breaker_.on_success(finished.number_, first_id_of(finished));
    if (breaker_.is_tripped()) return;
    seeks_witness_ = false;
    if (!outage_status_) return;
    outage_status_.reset();
    host_.connected();
}

// Unless the failure blames the server, only a series of them makes the output back off.
void dispatcher::note_failure(const batch& failed, bool blames_server) {
    seeks_witness_ = may_reorder() && (failed.size() == 1 || failed.selects_target());
    note_failed_destination(failed);
    if (is_proxied(failed) || breaker_.is_singled_out(first_id_of(failed))) return;
    breaker_.on_failure(first_id_of(failed));
    const bool is_series = breaker_.has_long_streak() && !destinations_.is_at_fault(failed.request.url);
    if (blames_server || is_series || breaker_.is_tripped()) back_off(failed, describe_failure(failed));
}

void dispatcher::back_off(const batch& failed, std::string_view reason) {
    const bool was_tripped = breaker_.is_tripped();
    breaker_.trip(failed.number_, failed.response.retry_after);
    backoff_reason_ = base::mark_quotations(reason, failed.body);
    if (!was_tripped && breaker_.is_tripped()) host_.warning("all requests back off until one succeeds: ", backoff_reason_);
}

void dispatcher::report_disconnected(int status, std::string_view reason) {
    if (outage_status_ == status || !breaker_.is_tripped()) return;
    outage_status_ = status;
    host_.reconnecting(reason);
}

// A caller that chooses the target of its request must not be able to suspend the output for the other callers.
bool dispatcher::is_proxied(const batch& request) const noexcept { return has_callers_ && request.selects_target(); }

}  // namespace mqb::http_sink
