// The part of the dispatcher that keeps a failing message from holding up or repeating the others.
#include "http_sink/dispatcher.hpp"

#include <mqb/independent.h>

#include <set>

namespace mqb::http_sink {

namespace {

// Halving or probing would only add load, or cannot change the result.
bool concerns_client(const http_client::response& response) noexcept {
    return response.status == 401 || response.status == 407 || response.status == 429 || response.retry_after.count() > 0;
}

// The targets of the messages that will be sent again. A later write to one of them must follow its retry.
class blocked_targets {
public:
    void add(const std::optional<std::string>& target) {
        if (!target)
            has_all_ = true;
        else if (!target->empty())
            names_.insert(*target);
    }
    bool contains(const std::optional<std::string>& target) const {
        return has_all_ || (target ? names_.contains(*target) : !names_.empty());
    }

private:
    std::set<std::string> names_;
    bool has_all_ = false;
};

}  // namespace

// For a request that has failed as a whole. Returns false if the caller must conclude it, because no message is known to be the cause.
bool dispatcher::isolate(batch& failed, const std::string& reason) {
    const int status = failed.response.status;
    const bool is_shared_limit = status == 429 && !failed.selects_target() && !failed.selects_credentials();
    if (needs_failure(failed) || is_shared_limit) return false;
    note_failed_messages(failed);
    if (failed.size() > 1) return search_batch(failed, reason);
    const sdk::message_id message = id_of(failed, 0);
    history_.isolate(message);
    const bool is_at_fault = history_.is_at_fault(message);
    if (is_at_fault)
        blame_message(failed, reason);
    else if (!concerns_client(failed.response))
        plan_probe(message);
    return is_at_fault;
}

// During an outage, an ordered output halves down to its first message once. Any other halves once, because both halves go on.
// The repeats before that start from here, because the step `retry` would count them for every message.
bool dispatcher::search_batch(batch& failed, const std::string& reason) {
    constexpr std::uint32_t threshold = failure_history::min_failures;
    const sdk::message_id first = id_of(failed, 0);
    const std::uint32_t failures = history_.failures_of(first);
    const bool is_due = policy_.keeps_order || (failures > 1 && failures <= threshold);
    if (!history_.is_at_fault(first) && (!is_due || concerns_client(failed.response))) return false;
    if (failures >= threshold) {
        split(failed, reason);
        return true;
    }
    back_off(failed, reason);
    failed.requeue_from(0);
    return true;
}

void dispatcher::blame_message(const batch& single, const std::string& reason) {
    history_.note_verdict(id_of(single, 0));
    const batch::location place = single.mark(0);
    const std::chrono::nanoseconds delay = single.response.retry_after;
    place.call.again(place.index, reason, static_cast<std::uint64_t>(delay.count()));
    if (policy_.keeps_order) unsend_dependents(single, false);
    is_gap_explained_ = true;
    conclude_items(single, reason);
}

// Whether `isolate` is still going to search this batch, whose messages use no attempts until then.
bool dispatcher::awaits_isolation(const batch& failed) const {
    if (failed.size() == 1) return false;
    return policy_.keeps_order || history_.failures_of(id_of(failed, 0)) <= failure_history::min_failures + 1;
}

void dispatcher::decide_items(batch& finished) {
    const std::vector<deferral>& deferrals = finished.deferrals_;
    if (needs_failure(finished)) return throttle(finished, deferrals.front().reason);
    if (finished.has_stored_item_) history_.note_success(finished.number_);
    for (const deferral& item : deferrals) history_.note_failure(id_of(finished, item.index), item.status, finished.number_);
    const deferral* const unexplained = blame_items(finished);
    const bool is_busy = unexplained != nullptr && unexplained->status == 429;
    if (finished.has_stored_item_ && (!is_busy || finished.has_outcome(0))) note_success(finished);
    if (unexplained != nullptr) {
        back_off(finished, unexplained->reason);
        if (!is_busy) plan_probe(id_of(finished, unexplained->index));
    }
    const std::uint32_t repeats = policy_.keeps_order ? unsend_dependents(finished, is_busy) : 0;
    if (repeats > 0 && !is_busy) history_.isolate(id_of(finished, deferrals.front().index));
    is_gap_explained_ = unexplained == nullptr;
    conclude_items(finished, is_gap_explained_ ? "" : unexplained->reason);
}

// Returns the first item that the server as a whole may have caused, or null.
const deferral* dispatcher::blame_items(const batch& finished) {
    const deferral* unexplained = nullptr;
    for (const deferral& item : finished.deferrals_) {
        const sdk::message_id message = id_of(finished, item.index);
        if (finished.has_stored_item_ && item.status != 429) history_.blame(message);
        if (item.is_at_fault || history_.is_at_fault(message))
            finished.retry(item.index, item.reason);
        else if (unexplained == nullptr)
            unexplained = &item;
    }
    return unexplained;
}

// Returns the number of stored messages that must be sent again behind a failed one. Marks the failed ones that others may pass.
std::uint32_t dispatcher::unsend_dependents(const batch& finished, bool is_busy) {
    blocked_targets blocked;
    std::uint32_t repeats = 0;
    std::uint32_t unkeyed_repeats = 0;
    for (std::uint32_t index = 0; index < finished.size(); ++index) {
        const batch::location place = finished.locate(index);
        mqb_outcome& entry = place.call.outcome(place.index);
        const std::optional<std::string> target = finished.target_of(index);
        const bool has_key = target && !target->empty();
        if (blocked.contains(target)) {
            if (entry.result == MQB_DONE) ++repeats;
            if (entry.result == MQB_DONE && !has_key) ++unkeyed_repeats;
            place.call.unsent(place.index);
        }
        if (entry.result == MQB_DONE || entry.result == MQB_REFUSED) continue;
        const bool blocks_all = requires_order_ || !target || (is_busy && has_key);
        blocked.add(blocks_all ? std::nullopt : target);
        if (entry.result == MQB_AGAIN && !blocks_all && !has_key) entry.flags |= MQB_INDEPENDENT;
    }
    report_repeats(unkeyed_repeats, "stored messages are sent again behind a failed one, to keep their order");
    return repeats;
}

// Unlike `conclude`, it keeps the outcomes behind a gap.
void dispatcher::conclude_items(const batch& finished, const std::string& reason) {
    for (const detail::part& messages : finished.parts_) {
        detail::pending_send& pending = *messages.send;
        for (std::uint32_t index = messages.begin; index < messages.end; ++index) {
            const mqb_outcome& entry = pending.call->outcome(index);
            if (entry.result == MQB_DONE || entry.result == MQB_REFUSED || (entry.flags & MQB_INDEPENDENT) != 0) continue;
            if (entry.result == MQB_UNSENT && pending.unsent_reason.empty()) pending.unsent_reason = reason;
            pending.has_gap = policy_.keeps_order;
        }
        release(messages);
    }
}

// Nothing passes the first message of an ordered output, so only a probe can show that the server accepts others.
void dispatcher::plan_probe(const sdk::message_id& suspect) {
    if (!policy_.sends_probes || !policy_.keeps_order || requires_order_) return;
    is_probe_due_ = history_.failures_of(suspect) >= failure_history::min_failures;
}

// All waiting messages are about to return unsent. The choice varies, because the chosen one may be at fault too.
void dispatcher::start_probe() {
    ++probe_count_;
    const auto source = waiting_.begin() + static_cast<std::ptrdiff_t>(probe_count_ % waiting_.size());
    batch& probe = create_batch();
    probe.is_probe_ = true;
    probe.append({source->send, source->end - 1, source->end});
    --source->end;
    if (source->begin == source->end) waiting_.erase(source);
    start_batch(probe);
}

// The message is sent again in its turn, whatever the result.
void dispatcher::conclude_probe(batch& probe, const step& result) {
    if (result.next == step::action::confirm && probe.request_count_ > 0) {
        note_success(probe);
        if (probe.target_of(0).value_or("").empty()) report_repeats(1, "a message was sent ahead to test the server, and is sent again");
    }
    probe.forget_outcomes();
    detail::pending_send& pending = *probe.parts_.front().send;
    if (pending.unsent_reason.empty()) pending.unsent_reason = blocked_reason();
    conclude(probe, {});
}

bool dispatcher::may_reorder() const noexcept {
    return !policy_.keeps_order && !requires_order_ && policy_.concurrency_limit() > 1 && !has_callers_;
}

bool dispatcher::has_own_destination(const batch& request) const noexcept { return may_reorder() && request.selects_target(); }

void dispatcher::throttle_destination(const batch& failed) {
    seeks_witness_ = true;
    const bool is_shared = throttled_.note_refusal(failed.request.url, failed.number_, failed.response.retry_after);
    if (is_shared || breaker_.is_tripped()) back_off(failed, describe_failure(failed));
    return_throttled(failed, describe_failure(failed), true);
}

// A message that was withheld uses no attempt before its URL is at fault, even if the route waits for the response.
void dispatcher::return_throttled(const batch& waiting, std::string reason, bool was_sent) {
    if (const std::string mark = throttled_.mark_of(waiting.request.url); !mark.empty())
        reason += sdk::join(" (the URL with \"", mark, "\")");
    if (throttled_.is_at_fault(waiting.request.url)) return conclude(waiting, retry_outcome(std::move(reason), {}));
    if (was_sent) return return_unsent(waiting, std::move(reason));
    first_undecided_send(waiting).unsent_reason = std::move(reason);
    conclude(waiting, {});
}

void dispatcher::note_failed_destination(const batch& failed) {
    if (!has_own_destination(failed)) return;
    auto silence = http_client::clock::now() - failed.start_time_;
    if (failed.response.status != 0 || silence < failed.request.timeout / 2) silence = {};
    destinations_.note_failure(failed.request.url, id_of(failed, 0), failed.number_, silence);
}

// A run of bad messages, or of messages for one failing URL, looks like an outage. So the requests of a backoff come from the ends of the
// waiting sends, in turn. A send whose last message has not failed goes first, beginning with the newest.
void dispatcher::advance_later_message() {
    const auto is_untried = [this](const detail::slice& messages) {
        sdk::message_id last;
        std::ranges::copy((*messages.send->call)[messages.end - 1].id(), last.begin());
        return history_.failures_of(last) == 0;
    };
    auto source = waiting_.begin();
    if (const auto untried = std::find_if(waiting_.rbegin(), waiting_.rend(), is_untried); untried != waiting_.rend())
        std::rotate(waiting_.begin(), std::prev(untried.base()), untried.base());  // to the front, so that the others get their turn
    else
        source = waiting_.end() - 1 - static_cast<std::ptrdiff_t>(probe_count_++ % waiting_.size());
    detail::slice last{source->send, source->end - 1, source->end};
    --source->end;
    if (source->begin == source->end) waiting_.erase(source);
    waiting_.push_front(std::move(last));
}

// A silent URL gets one request at a time, or it would occupy all of them. Once that request is overdue, the URL's other messages
// fail as if they had timed out. Returns false if the batch may start.
bool dispatcher::withhold(batch& current) {
    const std::string& url = current.request.url;
    if (!throttled_.admit(url, current.number_)) {
        return_throttled(current, "not sent, because its URL has responded with status 429", false);
        return true;
    }
    if (current.size() != 1 || !destinations_.is_silent(url)) return false;
    const auto is_trial = [&](const std::unique_ptr<batch>& other) { return other->request_count_ > 0 && other->request.url == url; };
    const auto trial = std::ranges::find_if(running_, is_trial);
    if (trial == running_.end()) return false;
    const auto overdue = (*trial)->start_time_ + current.request.timeout / 10;
    if (http_client::clock::now() >= overdue) {
        conclude(current, retry_outcome("not sent, because its URL keeps timing out while others respond", current.request.timeout));
    } else {
        pause_end_ = overdue;
        current.requeue_from(0);
    }
    return true;
}

// HTTP does not say whether a refused request has had an effect.
void dispatcher::report_halving(const batch& refused) {
    const int status = refused.response.status;
    if (refused.size() == 1 || policy_.reports_partial_writes || status == 413 || status == 414 || status < 400) return;
    report_repeats(refused.size(), "a refused request is sent again in halves, and the server may have stored a part of it");
}

void dispatcher::report_repeats(std::uint32_t messages, std::string_view cause) {
    if (messages == 0 || policy_.is_idempotent) return;
    host_.count("possible_duplicates", messages);
    if (std::exchange(has_reported_repeats_, true)) return;
    host_.info(cause, ". That is harmless if the server recognizes a repeat. Such messages are counted as possible_duplicates");
}

}  // namespace mqb::http_sink
