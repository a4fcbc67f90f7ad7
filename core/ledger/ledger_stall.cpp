// How the ledger finds the message that holds a route up, and makes it a dead letter on request.
#include "core/ledger/ledger_ops.hpp"
#include "core/steps/step_place.hpp"

#include <algorithm>

namespace mqb::core {

namespace {

// Not one whose dead letter is being stored.
bool may_be_tried(entry_state state) noexcept { return state <= entry_state::open_again; }

bool is_failing(const ledger_batch& batch, std::uint32_t index) noexcept {
    if (batch.redeliveries.empty() || !batch.redeliveries[index] || !may_be_tried(batch.states[index])) return false;
    const std::uint32_t min_failures = batch.states[index] == entry_state::waiting ? 1 : 2;  // a second attempt may only be slow
    return batch.redeliveries[index]->last_failure.failures >= min_failures;
}

}  // namespace

entry_place ledger::first_entry(const std::function<bool(const ledger_batch&, std::uint32_t)>& test) const {
    for (const auto& batch : batches_)
        for (std::uint32_t index = 0; batch->not_accepted != 0 && index < batch->messages.count; ++index)
            if (test(*batch, index)) return {batch.get(), index};
    return {};
}

entry_place ledger::first_undecided(const std::array<std::uint8_t, 16>& id) const {
    return first_entry(
        [&](const ledger_batch& batch, std::uint32_t i) { return may_be_tried(batch.states[i]) && batch.messages[i].id == id; });
}

const message* ledger::oldest_open() const noexcept {
    const auto [batch, index] = first_entry([](const ledger_batch& held, std::uint32_t i) {
        return held.states[i] == entry_state::open || held.states[i] == entry_state::open_again;
    });
    return batch != nullptr ? &batch->messages[index] : nullptr;
}

bool ledger::is_beside_success(const ledger_batch& b) const {
    std::uint64_t held = 0;
    for (const auto& batch : batches_) {
        if (batch->sequence < b.sequence) continue;
        if (std::ranges::any_of(batch->fates, [](fate why) { return why == fate::delivered || why == fate::replied; })) return true;
        ++held;
    }
    return held < next_sequence_ - b.sequence;  // a later batch has been released
}

std::uint64_t ledger::finished_count() const noexcept {
    return counters_.received.get() - counters_.in_flight.get() - counters_.returned.get();
}

std::optional<failing_message> ledger::oldest_failing() const {
    constexpr std::uint64_t max_absence_ns = 60'000'000'000;
    if (returned_failure_ && returned_failure_->finished == finished_count() &&
        clock_.now_steady() - returned_failure_->at_ns < max_absence_ns)
        return returned_failure_->failing;
    if (waiting_.empty() && again_.empty()) return std::nullopt;
    const entry_place first = first_entry(is_failing);
    if (first.batch == nullptr) return std::nullopt;
    const setback& failure = first.batch->redeliveries[first.index]->last_failure;
    failing_message found{first.batch->messages.copy(first.index), failure, is_beside_success(*first.batch)};
    const auto fails_too = [&](const ledger_batch& batch, std::uint32_t index) {
        return (&batch != first.batch || index != first.index) && is_failing(batch, index);
    };
    if (failure.cause != wait_reason::message || first_entry(fails_too).batch == nullptr) return found;
    // An output that fails several messages and takes none has an outage, whatever it says of each. A step that fails several may have one.
    const bool is_on_input = failure.endpoint == policy_.input;
    if (!is_on_input && !found.is_beside_success)
        found.failure.cause = wait_reason::output;
    else if (is_on_input || names_step(failure.error))
        found.failure.cause = wait_reason::step;
    return found;
}

// Of the messages that return together, the first stays on record, unless only a later one is at fault.
void ledger::note_returned_failure(const ledger_batch& b, std::uint32_t index) {
    failing_message failed{b.messages.copy(index), b.redeliveries[index]->last_failure};
    if (const std::optional<failing_message> known = oldest_failing()) {
        const bool is_first_at_fault = failed.failure.cause == wait_reason::message && known->failure.cause != wait_reason::message;
        if (known->subject.id == failed.subject.id)
            failed.failure.failures += known->failure.failures;
        else if (!is_first_at_fault)
            return;
    }
    failed.subject.payload = {nullptr, failed.subject.payload.size, nullptr};
    failed.subject.metadata = {};
    returned_failure_ = {std::move(failed), finished_count(), clock_.now_steady()};
}

void ledger::skip(const message& subject, const setback& failure) {
    const auto [batch, index] = first_undecided(subject.id);
    skip_ = {subject.id, failure, batch == nullptr && policy_.retries_from_memory};
    if (batch == nullptr || batch->states[index] != entry_state::waiting) return;
    forget_waiting(*batch, index);
    bury_skipped(*batch, index);
    if (dying_) bury_collected();
    advance_all();
}

bool ledger::has_missed_skip() const noexcept {
    return skip_ && !skip_->is_derived && policy_.retries_from_memory && first_undecided(skip_->id).batch == nullptr;
}

void ledger::bury_skipped(ledger_batch& b, std::uint32_t index) {
    const setback failure = std::exchange(skip_, std::nullopt).value().failure;
    failure_note& note = b.redelivery_of(index).note;
    note.why = death::skipped;
    note.endpoint = failure.endpoint;
    note.error = failure.error;
    note.attempts = std::max({note.attempts, failure.failures, 1U});
    note.last_at = clock_.now_wall();
    if (note.first_at == 0) note.first_at = note.last_at;
    returned_failure_.reset();
    die(b, index, death::skipped);
}

void ledger::take_back(const std::function<void()>& release) {
    takes_back_ = true;
    release();
    takes_back_ = false;
}

}  // namespace mqb::core
