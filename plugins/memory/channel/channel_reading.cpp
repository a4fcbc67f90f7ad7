// channel_reading: how readers get what is in a channel, and what they settle and give back.
#include "channel.hpp"

namespace mqb::memory {

bool channel::is_empty() const {
    std::lock_guard lock(mutex_);
    return queue_.empty();
}

bool channel::is_full() const {
    std::lock_guard lock(mutex_);
    return queue_.size() >= capacity_ || queued_bytes_ >= capacity_bytes_;
}

std::uint64_t channel::messages() const {
    std::lock_guard lock(mutex_);
    std::uint64_t out = 0;
    for (const run& one : queue_) out += one.count;
    return out;
}

bool channel::is_unused() const {
    std::lock_guard lock(mutex_);
    return queue_.empty() && outstanding_ == 0 && waiting_senders_.empty() && !readers_;
}

bool channel::has_waiting_reader() const {
    std::lock_guard lock(mutex_);
    return readers_ != nullptr;
}

std::optional<std::uint64_t> channel::count_if_idle() const {
    std::lock_guard lock(mutex_);
    return queue_.empty() && outstanding_ == 0 && waiting_senders_.empty() ? std::optional(next_place_) : std::nullopt;
}

bool channel::is_over(const reader& who) const {
    return who.drains && queue_.empty() && senders_ == 0 && outstanding_ == who.outstanding && (had_sender_ || who.has_waited_for_senders);
}

sdk::status channel::receive(reader& who, sdk::receive_call& call) {
    finish later;
    {
        std::lock_guard lock(mutex_);
        if (queue_.empty() || is_gated_) {
            if (is_over(who)) return sdk::status::end;
            who.call = call.later();
            who.next = nullptr;
            reader** last = &readers_;
            while (*last) last = &(*last)->next;
            *last = &who;
            return sdk::status::pending;
        }
        take(who);
        serve(later);
    }
    later();
    return sdk::status::done;
}

// Whole entries from the front as long as they fit, so that many small sends become one batch; of a larger first one a part.
void channel::take(reader& who) {
    who.with->clear();
    while (!queue_.empty() && take_front(who)) {}
    who.outstanding += who.with->count();
    outstanding_ += who.with->count();
}

bool channel::take_front(reader& who) {
    run& front = queue_.front();
    delivery& with = *who.with;
    // Entries are put together by copying their elements: not worth it for a batch that is large already.
    if (!with.is_empty() && (with.count() > who.max_messages / 2 || front.of->element_size() != with.element_size())) return false;
    std::uint32_t count = front.count;
    if (count > who.max_messages - with.count()) count = who.max_messages - with.count();
    if (who.max_bytes && with.payload_bytes() + front.of->payload_bytes() > who.max_bytes) {
        std::uint64_t total = with.payload_bytes();
        std::uint32_t fit = 0;
        for (; fit < count; ++fit) {
            total += front.of->message(front.from + fit).payload.size;
            if (total > who.max_bytes) break;
        }
        count = fit == 0 && with.is_empty() ? 1 : fit;
    }
    if (count < front.count && !with.is_empty()) return false;
    queued_bytes_ -= front.charge();
    if (count == front.count) {
        with.add(front);
        queue_.pop_front();
        return true;
    }
    front.of->retain();
    with.add({front.of, front.from, count});
    front.from += count;
    front.count -= count;
    queued_bytes_ += front.charge();
    return false;
}

bool channel::is_waiting(const reader& who) const {
    for (const reader* one = readers_; one; one = one->next)
        if (one == &who) return true;
    return false;
}

void channel::take_out(const reader& who) {
    reader** at = &readers_;
    while (*at != &who) at = &(*at)->next;
    *at = who.next;
}

void channel::cancel_receive(reader& who, std::uint64_t operation) {
    {
        std::lock_guard lock(mutex_);
        // Only in the line is its call certain to be alive.
        if (!is_waiting(who) || who.call.id() != operation) return;
        take_out(who);
    }
    who.call.complete(sdk::status::cancelled);
}

bool channel::look_again(reader& who, bool has_waited_for_senders, bool ignores_senders) {
    {
        std::lock_guard lock(mutex_);
        if (!is_waiting(who)) return false;
        who.has_waited_for_senders = has_waited_for_senders;
        if (!is_over(who) && !(ignores_senders && queue_.empty())) return true;
        take_out(who);
    }
    who.call.complete(sdk::status::end);
    return false;
}

void channel::settled(reader& who, std::uint64_t messages) {
    std::lock_guard lock(mutex_);
    who.outstanding -= messages;
    outstanding_ -= messages;
}

void channel::give_back(reader& who, const std::vector<run>& runs) {
    finish later;
    bool is_abandoned;
    {
        std::lock_guard lock(mutex_);
        is_abandoned = is_abandoned_;
        for (const run& one : runs) {
            if (!is_abandoned) put_back(one);
            who.outstanding -= one.count;
            outstanding_ -= one.count;
        }
        serve(later);
    }
    later();
    if (is_abandoned)
        for (const run& one : runs) drop(one);
}

}  // namespace mqb::memory
