#include "core/waiting/memory_shelf.hpp"

#include <functional>
#include <ranges>

namespace mqb::core {

std::optional<memory_shelf::waiting_front> memory_shelf::front() const {
    if (schedule_.empty()) return std::nullopt;
    const entry& head = queues_.at(schedule_.begin()->second).entries.front();
    return waiting_front{head.subject, &head.note, head.due_at};
}

bool memory_shelf::has_returned(std::uint64_t lane) const {
    const auto found = ending_lanes_.find(lane);
    return found != ending_lanes_.end() && found->second;
}

// The keys of returned messages are forgotten, so nothing more of their lane is sent.
bool memory_shelf::blocks(const batch_place& place, const message& subject, std::uint64_t key) const {
    const auto found = lent_.find(place.batch);
    if (found == lent_.end()) return queues_.contains(key) || has_returned(subject.lane);
    const loan& lent = found->second->loans[place.index];
    return queues_.at(lent.key).is_blocked;
}

// If this host gets the lane again, the steps find their notes, and the backoff goes on.
bool memory_shelf::return_if_ending(const entry& waiting) {
    const auto found = ending_lanes_.find(waiting.subject.lane);
    if (found == ending_lanes_.end()) return false;
    found->second = true;
    std::ignore = context_.notes->restore(waiting.subject.id, waiting.resume, 0);
    source_.settle(waiting.origin, {.what = disposition::nack, .reason = {put_off.data(), put_off.size()}});
    return true;
}

void memory_shelf::put(const batch_place& place, const message& subject, waiting_message waiting) {
    const std::uint64_t delay_ns = waiting.due_at - std::min(waiting.due_at, clock_.now_wall());
    entry added{place, subject, waiting.due_at, later(clock_.now_steady(), delay_ns), std::move(waiting.resume), std::move(waiting.note)};
    if (const auto found = lent_.find(place.batch); found != lent_.end()) {
        loan& lent = found->second->loans[place.index];
        added.origin = lent.position->origin;
        added.subject = lent.position->subject;
        added.indexed = lent.position->indexed;
        *lent.position = std::move(added);
        queues_.at(lent.key).is_blocked = true;
        end_loan(lent);
    } else {
        source_.hold(place);
        marks_first_deliveries_ = marks_first_deliveries_ || subject.delivery_count == 1;
        if (!return_if_ending(added)) {
            const std::uint64_t key = waiting.key ? *waiting.key : next_unkeyed_++;
            const auto [position, is_new] = queues_.try_emplace(key);
            position->second.entries.push_back(std::move(added));
            ++count_;
            if (is_new) schedule(key);
        }
    }
    source_.flush();
}

void memory_shelf::remove(queue& from, std::list<entry>::iterator position) {
    if (position->indexed) originals_.erase(*position->indexed);
    from.entries.erase(position);
    --count_;
}

void memory_shelf::give_up(key_schedule::iterator position, std::string_view reason) {
    const std::uint64_t key = schedule_.extract(position).mapped();
    queue& waiting = queues_.at(key);
    entry& head = waiting.entries.front();
    head.note.why = death::skipped;
    head.note.error.insert(0, reason);
    source_.settle(head.origin, {.what = disposition::reject, .reason = {head.note.error.data(), head.note.error.size()}});
    book_.note(head.subject, std::move(head.note));
    remove(waiting, waiting.entries.begin());
    schedule(key);
    source_.flush();
}

void memory_shelf::give_up_front() {
    if (!schedule_.empty()) give_up(schedule_.begin(), {});
}

void memory_shelf::give_up_after(std::uint64_t deadline_ns, std::string_view reason) {
    const std::uint64_t latest = std::max(deadline_ns, clock_.now_steady());
    for (auto late = schedule_.upper_bound(latest); late != schedule_.end(); late = schedule_.upper_bound(latest)) give_up(late, reason);
}

std::uint64_t memory_shelf::fingerprint(const message& subject, std::uint64_t key) const {
    return std::hash<std::string_view>{}(subject.payload.text()) ^ (context_.definition.order_by ? key : 0);
}

void memory_shelf::expect_copies() {
    for (auto& [key, waiting] : queues_)
        for (entry& one : waiting.entries)
            if (!one.indexed) one.indexed = originals_.emplace(fingerprint(one.subject, key), original{key, &one});
}

// Many sources give a message no lasting id. Mistaking another redelivered message for the copy loses nothing, because the source
// then delivers the original again.
bool memory_shelf::adopt_copy(const batch_place& place, const message& subject, std::uint64_t key) {
    if (originals_.empty() || ending_lanes_.contains(subject.lane)) return false;
    const bool is_redelivered = subject.delivery_count > 1 || (subject.delivery_count == 0 && marks_first_deliveries_);
    const auto is_original = [&](const original_index::value_type& candidate) {
        const auto& [own_key, waiting] = candidate.second;
        if (!is_redelivered && waiting->subject.id != subject.id) return false;
        if (queues_.at(own_key).lent != 0 || (context_.definition.order_by && own_key != key)) return false;
        return waiting->subject.payload.text() == subject.payload.text();
    };
    const auto [first, last] = originals_.equal_range(fingerprint(subject, key));
    const auto found = std::ranges::find_if(first, last, is_original);
    if (found == last) return false;
    entry& waiting = *originals_.extract(found).mapped().waiting;
    waiting.indexed.reset();
    waiting.subject = subject;
    source_.hold(place);
    source_.drop(std::exchange(waiting.origin, place));
    return true;
}

void memory_shelf::end_loan(loan& ended) {
    ended.is_open = false;
    if (--queues_.at(ended.key).lent == 0) schedule(ended.key);
}

void memory_shelf::schedule(std::uint64_t key) {
    queue& waiting = queues_.at(key);
    waiting.is_blocked = false;
    for (auto next = waiting.entries.begin(); !ending_lanes_.empty() && next != waiting.entries.end();) {
        const auto position = next++;
        if (return_if_ending(*position)) remove(waiting, position);
    }
    if (waiting.entries.empty()) {
        queues_.erase(key);
        return;
    }
    schedule_.emplace(waiting.entries.front().due_ns, key);
    arm_wake_up();
}

// The route looks for due messages after every event, so the timer only has to end.
void memory_shelf::arm_wake_up() {
    if (schedule_.empty() || context_.shutdown.is_stopping()) return;
    const std::uint64_t next = schedule_.begin()->first;
    if (!wake_up_.is_pending()) {
        if (next > clock_.now_steady()) wake_up_.start_at(next);
    } else if (next < wake_up_.due_ns()) {
        wake_up_.cancel();
    }
}

std::optional<due_batch> memory_shelf::take_due() {
    const auto has_due = [this] { return !schedule_.empty() && schedule_.begin()->first <= clock_.now_steady(); };
    if (!has_due()) return std::nullopt;
    auto batch = std::make_unique<lent_batch>();
    const route_definition& route = context_.definition;
    std::uint64_t bytes = 0;
    do {
        lend(schedule_.extract(schedule_.begin()).mapped(), *batch, bytes);
    } while (has_due() && batch->messages.size() < route.batch_size && bytes < route.batch_bytes);
    arm_wake_up();
    const due_batch due{batch.get(), message_list{std::span<const message>{batch->messages}}};
    lent_.emplace(due.handle, std::move(batch));
    return due;
}

void memory_shelf::lend(std::uint64_t key, lent_batch& into, std::uint64_t& bytes) {
    const route_definition& route = context_.definition;
    queue& due = queues_.at(key);
    auto next = due.entries.begin();
    do {
        message& subject = into.messages.emplace_back(next->subject);
        subject.lane = due.entries.front().subject.lane;
        subject.delivery_count = context_.notes->restore(subject.id, std::exchange(next->resume, {}), next->due_at);
        bytes += subject.payload.size;
        into.loans.push_back({key, next++});
        ++due.lent;
    } while (next != due.entries.end() && next->due_ns <= clock_.now_steady() && into.messages.size() < route.batch_size &&
             bytes < route.batch_bytes);
}

std::uint64_t memory_shelf::first_failed_at(const batch_place& place) const {
    const failure_note& note = lent_.at(place.batch)->loans[place.index].position->note;
    return note.attempts != 0 ? note.first_at : 0;
}

void memory_shelf::settle(settle_call& request) {
    lent_batch& batch = *lent_.at(request.batch);
    for (std::uint32_t position = 0; position < request.entries.count; ++position) {
        loan& lent = batch.loans[request.entries[position].index];
        source_.settle(lent.position->origin, request.entries[position]);
        remove(queues_.at(lent.key), lent.position);
        end_loan(lent);
        request.outcomes[position].set(settle_result::ok);
    }
    source_.flush();
}

// Only a stop leaves messages unsettled.
void memory_shelf::free_batch(void* batch) {
    const auto freed = lent_.extract(batch);
    for (loan& lent : freed.mapped()->loans) {
        if (!lent.is_open) continue;
        queues_.at(lent.key).is_blocked = true;
        end_loan(lent);
    }
    source_.flush();
}

// Lent queues follow when their loans end.
void memory_shelf::end_lanes(std::span<const std::uint64_t> lanes) {
    constexpr std::size_t max_remembered = 4096;
    if (ending_lanes_.size() > max_remembered) ending_lanes_.clear();
    for (const std::uint64_t lane : lanes) ending_lanes_.try_emplace(lane, false);
    const auto scheduled = std::exchange(schedule_, {});
    for (const std::uint64_t key : scheduled | std::views::values) schedule(key);
    source_.flush();
}

void memory_shelf::give_back() {
    wake_up_.cancel();
    if (!lent_.empty()) return;  // a send has outlasted the shutdown timeout
    schedule_.clear();
    originals_.clear();
    count_ = 0;
    const auto left = std::exchange(queues_, {});
    for (const queue& waiting : left | std::views::values)
        for (const entry& one : waiting.entries) source_.drop(one.origin);
}

}  // namespace mqb::core
