#include "core/route/path/send_review.hpp"

#include "core/outcome_attempts.hpp"
#include "core/waiting/waiting_room.hpp"

#include <algorithm>

namespace mqb::core {

namespace {

std::string_view ack_reason(std::uint64_t what_became) noexcept {
    constexpr std::string_view reasons[] = {"", "filtered", "duplicate", "discarded", "dead_lettered"};
    return what_became < std::size(reasons) ? reasons[what_became] : "";
}

void add_entry(flight& sent, std::uint32_t position, disposition what, std::string_view reason, std::uint64_t delay_ns = 0) {
    sent.entries.push_back({sent.batch_index(position), what, delay_ns, nullptr, {reason.data(), reason.size()}});
}

void add_responses(flight& sent) {
    for (const auto& [position, response] : sent.responses) {
        const auto entry = std::ranges::find(sent.entries, sent.batch_index(position), &settle_entry::index);
        if (entry == sent.entries.end() || (entry->what != disposition::ack && entry->what != disposition::reply)) continue;
        entry->what = disposition::reply;
        entry->reply = &response.get();
        entry->reason = {};
    }
}

void reduce_to(flight& sent, flight::remainder left) {
    const bool has_progress = left.index.empty() || left.index.front() != sent.batch_index(0);
    if (has_progress) sent.tries = 0;
    sent.keep_only(std::move(left.index), std::move(left.tried));
    sent.send.delay_ns = left.not_before_ns;
    sent.unsettled -= static_cast<std::uint32_t>(sent.entries.size() + sent.departed.size());
}

}  // namespace

void send_review::review(flight& sent, status answer) {
    answer_ = answer;
    sent.entries.clear();
    flight::remainder left;
    std::string_view reason;    // the first that a message in `left` has
    bool is_exhausted = false;  // that message is
    for (std::uint32_t position = 0; position < sent.send.messages.count; ++position) {
        const std::size_t before = left.index.size();
        decide(sent, position, left);
        if (!reason.empty() || left.index.size() == before) continue;
        reason = sent.send.texts.best(position);
        is_exhausted = (sent.outcomes[position].flags & exhausted) != 0;
    }
    add_responses(sent);
    if (room_ != nullptr) {
        for (const settle_entry& entry : sent.entries)
            if (entry.what != disposition::nack) context_.notes->forget(sent.messages[entry.index].id);
    }

    const bool has_nack = std::ranges::find(sent.entries, disposition::nack, &settle_entry::what) != sent.entries.end();
    const bool is_undone = has_nack || !left.index.empty();
    if (answer == status::bad_config || (is_undone && (answer == status::rejected || answer == status::unsupported)))
        context_.fail_call(route_.output.path, sent.send, "cannot be written", answer);
    const auto is_discarded = [](const outcome& result) { return became(result.number) == became::discarded; };
    if (!is_undone && std::ranges::all_of(sent.outcomes, is_discarded)) health_.forget_trouble();
    if (!is_undone) health_.note_send_succeeded();
    if (!left.index.empty()) {
        if (is_worth_reporting(sent, answer, reason))
            health_.note_retry({reason, left.index.size(), std::ranges::max(left.tried), true, plan_.retry_stalls_input, is_exhausted});
        if (sent.first_failed_at == 0) sent.first_failed_at = context_.clock->now_wall();
        note_front(sent, left, answer);
        order_.note_failure();
        if (context_.shutdown.is_hurrying()) order_.note_returned();
    }
    reduce_to(sent, std::move(left));
}

// A recalled send has not failed, so it leaves the last failure as it is.
void send_review::note_front(flight& sent, const flight::remainder& left, status answer) {
    const auto [position, cause] = front_of(list<outcome>{sent.outcomes}, answer);
    const bool stays = std::ranges::count(left.index, sent.batch_index(position)) != 0;
    const std::uint32_t front = stays ? sent.batch_index(position) : left.index.front();
    if (std::exchange(sent.front, front) != front) sent.last_failure.failures = 0;
    if (sent.is_recalled) return;
    const std::string error{sent.send.texts.best(position)};
    sent.last_failure = {.cause = stays ? cause : wait_reason::output, .error = error, .failures = sent.last_failure.failures + 1};
}

// A send that only waited behind a failed one must not hide that one's reason. Either of them may complete first.
bool send_review::is_worth_reporting(const flight& sent, status answer, std::string_view reason) const {
    if (!sent.departed.empty() && answer == status::ok) return false;
    if (!reason.empty()) return !(sent.came_back_unsent() && order_.is_gathering() && health_.is_in_trouble());
    const bool is_cancelled_by_stop = context_.shutdown.is_hurrying() && answer == status::cancelled;
    const bool may_precede_failure = plan_.pipelines_in_order && sent.first_failed_at == 0;
    return !is_cancelled_by_stop && !(sent.came_back_unsent() && (order_.is_gathering() || may_precede_failure));
}

void send_review::decide(flight& sent, std::uint32_t position, flight::remainder& left) {
    const outcome& result = sent.outcomes[position];
    if (result.sent() == send_result::done) return add_entry(sent, position, disposition::ack, ack_reason(result.number));
    if (sent.skipped == sent.batch_index(position)) return reject(sent, position, death::skipped, left);
    if (result.sent() == send_result::refused) return reject(sent, position, death::refused, left);
    if (result.sent() == send_result::give_back && plan_.can_nack)
        return add_entry(sent, position, disposition::nack, given_back, result.number);
    if (room_ == nullptr || !postpone(sent, position, left)) decide_retry(sent, position, left);
}

ledger& send_review::ledger_of(const flight& sent) const { return room_ != nullptr ? room_->ledger_of(sent.batch) : ledger_; }

// Returns whether a step has asked for a wait. If the message cannot leave yet, the step asks again when it is next sent.
bool send_review::postpone(flight& sent, std::uint32_t position, flight::remainder& left) {
    const std::uint32_t index = sent.batch_index(position);
    const message subject = sent.messages.copy(index);
    const std::optional<resume_note> wait = context_.notes->take_wait(subject.id);
    if (!wait) return false;
    if (would_overtake(sent, subject, left)) {
        left.add(index, sent.tries_of(position));
        return true;
    }
    failure_note note = note_of(sent, position);
    note.attempts = static_cast<std::uint32_t>(wait->attempts);
    note.first_at = wait->first_at;
    note.may_have_arrived = note.may_have_arrived || wait->may_have_arrived;
    room_->postpone({sent.batch, index}, subject, sent.tries_of(position), std::move(note), wait->due_at);
    sent.departed.push_back(index);
    order_.note_set_aside();
    return true;
}

// An earlier message of the same key is still in a flight, and would have to wait behind this one.
bool send_review::would_overtake(const flight& sent, const message& subject, const flight::remainder& left) const {
    if (!route_.order_by || plan_.mode == dispatch_mode::one_by_one) return false;
    const std::uint64_t key = route_.order_by(subject);
    const auto has_key = [&](const flight& other, std::uint32_t index) { return other.key_of(index, route_.order_by) == key; };
    if (std::ranges::any_of(left.index, [&](std::uint32_t index) { return has_key(sent, index); })) return true;
    return flights_.any([&](const flight& other) {
        if (other.slot != sent.slot || other.sequence >= sent.sequence || other.unsettled == 0) return false;
        for (std::uint32_t position = 0; position < other.sent_messages().count; ++position)
            if (has_key(other, other.batch_index(position))) return true;
        return false;
    });
}

void send_review::decide_retry(flight& sent, std::uint32_t position, flight::remainder& left) {
    constexpr std::uint32_t independent = 2;  // MQB_INDEPENDENT: later messages need not wait for this one
    const outcome& result = sent.outcomes[position];
    const message& failed = sent.messages[sent.batch_index(position)];
    const bool was_tried = result.sent() != send_result::unsent;
    const std::uint64_t delay_ns = result.sent() == send_result::again || !was_tried ? result.number : 0;
    const bool is_independent = result.sent() == send_result::again && (result.flags & independent) != 0 && sent.tries_of(position) == 0;
    const bool is_set_aside = plan_.retries_in_place && plan_.can_nack && is_independent && !route_.asks_for_order(publisher_side);
    if (is_set_aside) order_.note_set_aside();

    if ((plan_.retries_in_place && !is_set_aside) || !plan_.can_nack) {
        const std::uint32_t tries = sent.tries_of(position) + (was_tried ? 1 : 0);
        const bool counts_earlier = route_.counts_source_deliveries || (room_ != nullptr && room_->owns(sent.batch));
        const std::uint64_t earlier = counts_earlier ? std::max(failed.delivery_count, 1U) - 1 : 0;
        if (was_tried && route_.max_deliveries != 0 && earlier + tries >= route_.max_deliveries)
            return reject(sent, position, death::max_deliveries, left);
        left.add(sent.batch_index(position), tries);
        left.not_before_ns = std::max(left.not_before_ns, delay_ns);
        return;
    }
    const std::string_view reason = sent.send.texts.best(position);
    const bool is_exhausted = (result.flags & exhausted) != 0;
    if (was_tried || !reason.empty())
        health_.note_retry({reason, 1, was_tried ? failed.delivery_count : 0, false, plan_.retry_stalls_input, is_exhausted});
    ledger_of(sent).note(failed, note_of(sent, position));
    add_entry(sent, position, disposition::nack, reason, delay_ns);
}

// The REJECT passes the input's middlewares, which carry no details, so those go to the ledger directly.
void send_review::reject(flight& sent, std::uint32_t position, death why, flight::remainder& left) {
    const std::string_view reason = sent.send.texts.best(position);
    if (!plan_.can_reject) {
        context_.fail_permanently(route_.output.path + ": refused a message" + (reason.empty() ? "" : ": ") + std::string{reason},
                                  cause_code::message_refused);
        left.add(sent.batch_index(position), 0);
        return;
    }
    failure_note note = note_of(sent, position);
    note.why = why;
    note.has_expired = context_.links.expired.take(sent.messages[sent.batch_index(position)].id);
    ledger_of(sent).note(sent.messages[sent.batch_index(position)], std::move(note));
    add_entry(sent, position, disposition::reject, reason);
}

failure_note send_review::note_of(const flight& sent, std::uint32_t position) const {
    const outcome& result = sent.outcomes[position];
    failure_note note;
    note.endpoint = route_.output.path;
    note.error = sent.send.texts.best(position);
    note.attempts = result.sent() == send_result::unsent ? 0 : sent.tries_of(position) + std::max(flagged_attempts(result.flags), 1U);
    note.first_at = note.last_at = context_.clock->now_wall();
    if (sent.tries_of(position) > 0 && sent.first_failed_at != 0) note.first_at = sent.first_failed_at;
    const std::uint64_t before_wait = room_ != nullptr ? room_->first_failed_at({sent.batch, sent.batch_index(position)}) : 0;
    if (before_wait != 0) note.first_at = before_wait;
    note.may_have_arrived = result.sent() == send_result::uncertain || (result.flags & was_uncertain) != 0;
    note.cause = cause_of(result, answer_);
    return note;
}

}  // namespace mqb::core
