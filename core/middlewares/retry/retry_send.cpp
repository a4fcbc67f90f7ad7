#include "core/middlewares/retry/retry_send.hpp"

#include "core/call_relay.hpp"
#include "core/chain_links.hpp"
#include "core/outcome_attempts.hpp"
#include "core/route.hpp"
#include "core/route/path/retry_order.hpp"
#include "core/timers.hpp"

#include <algorithm>
#include <array>
#include <string>

namespace mqb::core {

namespace {
constexpr std::string_view attempt_key = "mq_bridge.retry.attempt";

// An uncertain outcome of a call that completed, such as a request that timed out, is a failed attempt too.
bool is_failing(const outcome& o, status call) noexcept {
    return (o.sent() == send_result::again || (o.sent() == send_result::uncertain && call == status::ok)) && !(o.flags & exhausted);
}
}  // namespace

void retry_send::take(send_call& c, std::uint64_t number) {
    upper = &c;
    sequence = number;
    came = status::ok;
    cancelled = in_flight = is_started = is_judged = false;
    answer = nullptr;
    if (c.answer)
        answer = [](send_call& self, std::uint32_t k, const message& response) {
            auto& mine = static_cast<retry_send&>(self);
            mine.upper->answer(*mine.upper, mine.upper_index(k), response);
        };
}

void retry_send::begin(std::uint64_t now, bool keeps_order) {
    states_.clear();
    index_.clear();
    blocks_.clear();
    texts.clear();
    is_started = true;
    is_judged = is_cut_ = false;
    if (handover && handover->expects_messages() && recall(now, keeps_order)) return (void)select(now, false);
    sent_at_ = now;
    messages = upper->messages;
    outcomes = upper->outcomes;
    const auto was_retried = [&](std::uint32_t i) { return has_key(upper->messages.copy(i).metadata, attempt_key); };
    std::uint32_t i = 0;
    while (i < messages.count && !was_retried(i)) ++i;
    if (i == messages.count) return;
    part_.clear();
    for (i = 0; i < messages.count; ++i) add(upper->messages.copy(i), 1);
    messages = message_list{std::span<const message>{part_}};
}

// False if this is the first attempt of every message.
bool retry_send::recall(std::uint64_t now, bool keeps_order) {
    for (std::uint32_t i = 0; i < upper->messages.count; ++i) {
        const std::optional<attempt_record> record = handover->recall(upper->messages[i]);
        if (!record) continue;
        states_.resize(upper->messages.count);
        states_[i] = {.tries = record->tries, .leaves = record->due > now, .first_at = record->first_at, .due = record->due};
        if (record->may_have_arrived) upper->outcomes[i].flags |= was_uncertain;
        if (!states_[i].leaves) continue;
        upper->outcomes[i].set(send_result::again);
        upper->texts.set(i, record->error);
    }
    for (try_state& t : states_) {
        is_cut_ = is_cut_ || t.leaves;
        t.waits = keeps_order ? !is_cut_ : !t.leaves;
    }
    return !states_.empty();
}

void retry_send::hand_over() const {
    for (std::uint32_t i = 0; handover && is_started && i < states_.size(); ++i) {
        const try_state& t = states_[i];
        const outcome& o = upper->outcomes[i];
        if (t.tries == 0 || !is_undone(o) || (o.flags & exhausted)) continue;
        const bool waits = t.leaves || (t.waits && t.may_leave && !cancelled);  // the second is returned with another message
        const std::string_view error = waits ? upper->texts.best(i) : "";
        handover->leave(upper->messages[i], {t.tries, t.first_at, t.due, (o.flags & was_uncertain) != 0, std::string{error}}, waits);
    }
}

// The first try has no attempt in its metadata, the others have theirs.
void retry_send::add(const message& m, std::uint32_t attempt) {
    message& to = part_.emplace_back(m);
    if (attempt < 2 && !has_key(m.metadata, attempt_key)) return;
    const std::string number = std::to_string(attempt);
    const std::array edit{text_edit{attempt_key, attempt < 2 ? std::string_view{} : std::string_view{number}}};
    counted_block block = edited(m.metadata, edit);
    if (!block.get().owner) return;
    to.metadata = block.get();
    blocks_.push_back(std::move(block));
}

bool retry_send::select(std::uint64_t now, bool only_due) {
    index_.clear();
    part_.clear();
    blocks_.clear();
    texts.clear();
    for (std::uint32_t i = 0; i < states_.size(); ++i) {
        try_state& t = states_[i];
        if (!t.waits || (only_due && t.due > now)) continue;
        t.waits = t.may_leave = false;
        index_.push_back(i);
        add(upper->messages.copy(i), t.tries + 1);
    }
    answers_.assign(part_.size(), outcome{});
    messages = message_list{std::span<const message>{part_}};
    outcomes = list<outcome>{std::span<outcome>{answers_}};
    sent_at_ = now;
    is_judged = false;
    return !part_.empty();
}

void retry_send::collect(status answered) {
    came = answered;
    if (handover && !messages.empty()) handover->note_results(outcomes);
    for (std::uint32_t k = 0; k < index_.size(); ++k) {
        outcome& to = upper->outcomes[index_[k]];
        const std::uint32_t kept = to.flags & was_uncertain;
        to = answers_[k];
        to.flags |= kept;
        if (to.sent() == send_result::refused) flag_attempts(to.flags, states_[index_[k]].tries + 1);
    }
    collect_texts(!index_.empty());
}

// A text of the whole call is one for each message that failed in it: the next part has another.
void retry_send::collect_texts(bool is_part) {
    if (texts.empty()) return;
    const auto whole = texts.of(whole_call);
    if (!whole.empty() && (!is_part || came != status::ok)) upper->texts.set(whole_call, whole);
    for (std::uint32_t k = 0; is_part && !whole.empty() && k < index_.size(); ++k)
        if (upper->outcomes[index_[k]].sent() != send_result::done) upper->texts.set(index_[k], whole);
    texts.each([&](std::uint32_t k, std::string_view text) {
        if (k != whole_call && k < messages.count) upper->texts.set(upper_index(k), text);
    });
    texts.clear();
}

bool retry_send::is_clean() const noexcept { return !has_undone(upper->outcomes); }

bool retry_send::asks_for_more() const noexcept {
    if (!may_try_again()) return false;
    for (std::uint32_t k = 0; k < messages.count; ++k)
        if (is_failing(upper->outcomes[upper_index(k)], came)) return true;
    return false;
}

bool retry_send::stands_still() const noexcept {
    bool all_unsent = true;
    for (std::uint32_t k = 0; k < messages.count; ++k) {
        const outcome& o = upper->outcomes[upper_index(k)];
        if (o.sent() == send_result::again) return false;
        all_unsent = all_unsent && o.sent() == send_result::unsent;
    }
    return came == status::retry || all_unsent;
}

retry_send::verdict retry_send::judge(const retry_policy& policy, std::uint64_t now, unsent rule, jitter_source& jitter) {
    verdict out;
    is_judged = true;
    if (states_.empty()) states_.resize(upper->messages.count);
    const bool goes_on = may_try_again();
    std::uint64_t behind = now;  // when what did not leave may go: together with what is in front of it
    bool goes_again = rule != unsent::go_behind;
    for (std::uint32_t k = 0; goes_on && k < messages.count; ++k) {
        const std::uint32_t i = upper_index(k);
        const outcome& o = upper->outcomes[i];
        if (handover && is_undone(o) && handover->is_handed_over(upper->messages[i])) continue;
        if (is_failing(o, came) || (rule == unsent::count && o.sent() == send_result::unsent)) {
            failed(i, policy, now, jitter);
            behind = states_[i].waits ? states_[i].due : now;
            goes_again = true;
        } else if (o.sent() == send_result::unsent && goes_again) {
            states_[i].waits = true;
            states_[i].due = behind;
        }
    }
    for (std::uint32_t i = 0; i < states_.size(); ++i) {
        try_state& t = states_[i];
        if (!goes_on) t.waits = false;
        if (!t.waits) {
            out.has_failed = out.has_failed || is_undone(upper->outcomes[i]);
            continue;
        }
        out.waits = true;
        out.first_due = std::min(out.first_due, t.due);
        out.last_due = std::max(out.last_due, t.due);
    }
    return out;
}

void retry_send::report_wait(chain_links* links, const retry_policy& policy, std::uint64_t now) const {
    const auto [index, cause] = front_of(upper->outcomes, came);
    if (links == nullptr || (states_[index].tries == 0 && states_[index].outages == 0)) return;
    const setback failure{.cause = cause,
                          .error = std::string{upper->texts.best(index)},
                          .is_limited = policy.fails_when_exhausted && states_[index].outages == 0};
    links->on_inner_retry(upper->messages[index], failure, std::max(states_[index].due, now) - now);
}

void retry_send::failed(std::uint32_t i, const retry_policy& policy, std::uint64_t now, jitter_source& jitter) {
    // The output has failed as a whole, which must not make a dead letter. The route sends the message again.
    if (policy.fails_when_exhausted && upper->outcomes[i].sent() == send_result::unsent) return;
    if (waits_for_output(i, policy, now)) return;
    try_state& t = states_[i];
    if (t.tries++ == 0) t.first_at = sent_at_;
    outcome& o = upper->outcomes[i];
    if (o.sent() == send_result::uncertain) o.flags |= was_uncertain;
    const std::uint64_t asked = o.sent() == send_result::again ? o.number : 0;
    t.due = later(now, std::max(policy.pause(t.tries, jitter.next()), asked));
    t.waits = !policy.is_over(t.tries, t.first_at, t.due);
    if (t.waits) {
        t.may_leave = handover && handover->may_leave(upper->messages[i], o, came);
        t.leaves = t.may_leave && handover->is_worth_leaving(policy.pause(t.tries, 0));
        t.waits = !t.leaves;
        return;
    }
    exhaust(i);
    if (!policy.fails_when_exhausted) return;
    o.set(send_result::refused);
    o.flags &= ~exhausted;
    o.number = 0;
}

// A message cannot leave for a failure of the whole output, and a long backoff in this send would outlast the outage. So such a failure
// uses no attempt, and has the route's short backoff.
bool retry_send::waits_for_output(std::uint32_t i, const retry_policy& policy, std::uint64_t now) {
    try_state& t = states_[i];
    const outcome& o = upper->outcomes[i];
    if (handover == nullptr || (came == status::ok && o.sent() != send_result::unsent)) return false;
    if (policy.pause(t.tries + 1, 0) <= to_ns(longest_short_backoff) || handover->may_leave(upper->messages[i], o, came)) return false;
    t.due = later(now, std::max(backoff_after(t.outages++), o.number));
    t.waits = true;
    return true;
}

void retry_send::exhaust(std::uint32_t i) {
    outcome& o = upper->outcomes[i];
    o.set(send_result::again);
    o.flags |= exhausted;
    const std::uint32_t tries = states_[i].tries;
    flag_attempts(o.flags, tries);
    std::string text = "Retries exhausted after " + std::to_string(tries) + (tries == 1 ? " attempt" : " attempts");
    const std::string_view why = upper->texts.best(i);
    if (!why.empty()) (text += ": retryable error: ") += why;
    upper->texts.set(i, text);
}

}  // namespace mqb::core
