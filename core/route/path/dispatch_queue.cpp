#include "core/route/path/dispatch_queue.hpp"

#include <utility>

namespace mqb::core {

namespace {

void add_to_flight(flight& part, std::uint32_t index) {
    part.index.push_back(index);
    part.again.push_back(part.messages.copy(index));
    ++part.unsettled;
}

}  // namespace

dispatch_queue::dispatch_queue(const route_definition& route, const send_plan& plan, consumer& source,
                               const std::vector<publisher*>& entries)
    : route_(route), plan_(plan), source_(source), growth_(plan.window, plan.window_ceiling), window_(plan.window) {
    for (publisher* entry : entries) {
        route_slot& slot = slots_.emplace_back();
        slot.number = slots_.size() - 1;
        slot.top = entry;
    }
    if (plan.mode == dispatch_mode::one_by_one) keyed_.emplace(plan.orders_by_key ? route.order_by : nullptr, plan.slots);
}

flight& dispatch_queue::new_flight(void* batch, const message_list& messages, std::uint64_t received_ns) {
    flight& fresh = flights_.take([](flight&) {});
    fresh.at = flight::stage::ready;
    fresh.sequence = next_sequence_++;
    fresh.received_ns = received_ns;
    fresh.batch = batch;
    fresh.messages = messages;
    fresh.unsettled = 0;
    fresh.tries = 0;
    fresh.first_failed_at = 0;
    fresh.last_failure.failures = 0;
    fresh.index.clear();
    fresh.again.clear();
    fresh.tried.clear();
    fresh.keys.clear();
    return fresh;
}

void dispatch_queue::enqueue(flight& added, std::deque<flight*>& queue) {
    queue.push_back(&added);
    ++waiting_;
}

void dispatch_queue::add(void* batch, const message_list& messages, std::uint64_t received_ns) {
    if (keyed_) {
        if (messages.empty()) return source_.free_batch(batch);
        keyed_->add({batch, messages, next_sequence_++, received_ns});
        waiting_ += messages.count;
        return;
    }
    if (plan_.mode == dispatch_mode::by_slot) return divide_by_slot(batch, messages, received_ns);
    if (plan_.mode == dispatch_mode::singly && messages.count > 1) return divide_singly(batch, messages, received_ns);
    flight& whole = new_flight(batch, messages, received_ns);
    whole.unsettled = messages.count;
    enqueue(whole, for_any_slot_);
}

// Each message goes to the slot of its key, so that those of one key stay in order.
void dispatch_queue::divide_by_slot(void* batch, const message_list& messages, std::uint64_t received_ns) {
    const auto share = std::make_shared<shared_batch>(shared_batch{batch, 0});
    const std::uint64_t sequence = next_sequence_++;
    std::vector<flight*> parts(plan_.slots, nullptr);
    for (std::uint32_t index = 0; index < messages.count; ++index) {
        const std::size_t number = route_.order_by(messages[index]) % plan_.slots;
        flight*& part = parts[number];
        if (part == nullptr) {
            part = &new_flight(batch, messages, received_ns);
            part->sequence = sequence;
            part->share = share;
            ++share->flights;
            enqueue(*part, slots_[number].queue);
        }
        add_to_flight(*part, index);
    }
}

// A send completes as a whole, so a request that the service ignores would hold back the replies to the rest of its batch.
void dispatch_queue::divide_singly(void* batch, const message_list& messages, std::uint64_t received_ns) {
    const auto share = std::make_shared<shared_batch>(shared_batch{batch, messages.count});
    for (std::uint32_t index = 0; index < messages.count; ++index) {
        flight& request = new_flight(batch, messages, received_ns);
        request.share = share;
        add_to_flight(request, index);
        enqueue(request, for_any_slot_);
    }
}

bool dispatch_queue::wants_more() const noexcept {
    const std::size_t at_once = std::size_t{window_} * plan_.slots;
    if (keyed_) return keyed_->wants_more(route_.batch_size, at_once);
    const std::size_t max_flights = plan_.mode == dispatch_mode::by_slot && !plan_.joins ? 2 * at_once : at_once;
    return waiting_ + taken_ <= max_flights;
}

bool dispatch_queue::has_room(const route_slot& slot, std::uint32_t begun, std::size_t settling) const noexcept {
    if (keyed_ && begun == window_) return false;  // an output that completes at once must not keep the route from its events
    const std::uint32_t window = plan_.joins && slot.failed != 0 ? 1 : window_;
    return slot.busy < window && taken_ + settling < std::size_t{window_} * plan_.slots;
}

flight* dispatch_queue::take(route_slot& slot) {
    flight* next = nullptr;
    std::deque<flight*>& queue = plan_.mode == dispatch_mode::by_slot ? slot.queue : for_any_slot_;
    if (keyed_) {
        next = take_by_key(slot);
    } else if (!queue.empty()) {
        next = queue.front();
        queue.pop_front();
        --waiting_;
    }
    if (next == nullptr) return nullptr;
    next->slot = &slot;
    ++slot.busy;
    ++taken_;
    return next;
}

// A send completes as a whole, so a few ready keys are spread over the free sends, where a slow one holds up no other. Many go together.
flight* dispatch_queue::take_by_key(const route_slot& slot) {
    const std::size_t ready = keyed_->ready(slot.number);
    if (ready == 0) return nullptr;
    const std::size_t free_sends = window_ - slot.busy;
    const std::size_t limit = ready > window_ ? ready : (ready + free_sends - 1) / free_sends;
    flight& part = new_flight(nullptr, {}, 0);
    const keyed_queue::batch& origin = keyed_->take(slot.number, limit, part.index);
    part.batch = origin.handle;
    part.messages = origin.messages;
    part.sequence = origin.sequence;
    part.received_ns = origin.received_ns;
    for (const std::uint32_t index : part.index) part.again.push_back(part.messages.copy(index));
    part.unsettled = static_cast<std::uint32_t>(part.index.size());
    waiting_ -= part.unsettled;
    return &part;
}

void dispatch_queue::resize_window(bool has_delivered, std::chrono::nanoseconds round_trip, std::chrono::nanoseconds now) {
    growth_.note_confirmed(has_delivered ? 1 : 0, round_trip, now);
    window_ = growth_.size();
}

void dispatch_queue::note_settled(const flight& settled) {
    if (!keyed_) return;
    for (const settle_entry& entry : settled.entries) keyed_->finish(settled.sequence, entry.index);
}

std::uint64_t dispatch_queue::key_of(const flight& part, std::uint32_t index) const {
    if (!keyed_) return part.key_of(index, route_.order_by);
    return plan_.orders_by_key ? keyed_->key_of(part.sequence, index) : route_.order_by(part.messages[index]);
}

void dispatch_queue::note_departures(const flight& part) {
    if (!keyed_) return;
    for (const std::uint32_t index : part.departed) keyed_->finish(part.sequence, index);
}

void dispatch_queue::release(flight& ended) {
    --ended.slot->busy;
    if (ended.first_failed_at != 0) --ended.slot->failed;
    recycle(ended);
    --taken_;
}

void dispatch_queue::recycle(flight& ended) {
    ended.at = flight::stage::done;
    if (keyed_) {
        for (const std::uint32_t index : ended.index) keyed_->finish(ended.sequence, index);
        if (keyed_->release(ended.sequence)) source_.free_batch(ended.batch);
    } else if (!ended.share || --ended.share->flights == 0) {
        source_.free_batch(ended.batch);
    }
    ended.share.reset();
    ended.slot = nullptr;
    ended.batch = nullptr;
    ended.messages = {};
    ended.responses.clear();
    flights_.give_back(ended);
}

bool dispatch_queue::drop_waiting() {
    if (waiting_ == 0) return false;
    if (keyed_) {
        waiting_ = 0;
        for (void* batch : keyed_->drop_waiting()) source_.free_batch(batch);
        return false;
    }
    bool has_unsettled = false;
    const auto drop = [&](std::deque<flight*>& queue) {
        for (flight* dropped : std::exchange(queue, {})) {
            has_unsettled = has_unsettled || dropped->unsettled != 0;
            --waiting_;
            recycle(*dropped);
        }
    };
    drop(for_any_slot_);
    for (route_slot& slot : slots_) drop(slot.queue);
    return has_unsettled;
}

}  // namespace mqb::core
