#include "core/route/path/flight_sender.hpp"

#include "core/route/path/output_distance.hpp"
#include "core/waiting/waiting_room.hpp"

#include <algorithm>

namespace mqb::core {

namespace {

constexpr std::uint32_t serial_sends_after_departure = 4;

// A cancellation or the failure of the whole output has made these outcomes uncertain, and not the messages.
void spare_attempts(flight& interrupted) {
    for (outcome& result : interrupted.outcomes) {
        if (result.sent() != send_result::uncertain) continue;
        result.flags |= was_uncertain;
        result.set(send_result::unsent);
    }
}

// A note is left if its step has been removed, or was not passed this time.
void forget_notes(resume_notes& notes, const message_list& delivered) {
    for (std::uint32_t index = 0; index < delivered.count; ++index) notes.forget(delivered[index].id);
}

}  // namespace

flight_sender::flight_sender(route_context& context, route_health& health, const send_plan& plan, dispatch_queue& queue, flusher& flushes,
                             const input_chain& input, consumer& source, leaf_gate* gate, waiting_room* room)
    : context_(context), health_(health), plan_(plan), queue_(queue), flushes_(flushes), input_(input), source_(source), gate_(gate),
      room_(room) {
    if (plan.forbids_gaps) order_.forbid_gaps();
}

bool flight_sender::send_ready() {
    drop_forbidden();
    bool has_sent = false;
    while (may_send() && order_.has_retries()) {
        has_sent = true;
        send(order_.take_oldest());
    }
    if (!knows_keys()) return has_sent;
    for (route_slot& slot : queue_.slots()) {
        for (std::uint32_t begun = 0; queue_.has_room(slot, begun, context_.links.settling()) && may_send(); ++begun) {
            flight* const next = queue_.take(slot);
            if (next == nullptr) break;
            has_sent = true;
            if (next->sender == nullptr) adopt(*next);
            if (gate_ != nullptr) gate_->begin(slot.number, next->sequence);
            send(*next);
        }
    }
    return has_sent;
}

// A stop ends the retries. It still sends what has been read, unless that would overtake a returned message or there is no time.
void flight_sender::drop_forbidden() {
    if (!shutdown_.is_hurrying() && !shutdown_.drops_unsent() && !order_.has_gap()) return;
    while (flight* const retry = order_.take_due()) end(*retry);
    if (!shutdown_.drops_unsent() && !order_.has_gap() && knows_keys()) return;
    if (queue_.drop_waiting()) order_.note_returned();
    context_.publish_bytes(input_.book->bytes());
}

// Flights are reused, so each is set up once.
void flight_sender::adopt(flight& fresh) {
    fresh.sender = this;
    fresh.send.self = fresh.settle.self = fresh.timer.self = &fresh;
    fresh.send.done = [](call& ended, status answer) noexcept {
        flight& sent = *static_cast<flight::send_part&>(ended).self;
        sent.sender->on_sent(sent, answer);
    };
    fresh.settle.done = [](call& ended, status answer) noexcept {
        flight& settled = *static_cast<flight::settle_part&>(ended).self;
        settled.sender->on_settled(settled, answer);
    };
    fresh.timer.deliver = [](mail& ended) noexcept {
        flight& failed = *static_cast<flight::pause&>(ended).self;
        failed.sender->on_backoff_ended(failed);
    };
    if (!plan_.wants_replies) return;
    fresh.send.answer = [](send_call& request, std::uint32_t position, const message& response) {
        static_cast<flight::send_part&>(request).self->responses.emplace_back(position, owned_message{response});
    };
}

bool flight_sender::knows_keys() const noexcept { return room_ == nullptr || room_->knows_keys(); }

// The sends of one key start in order, so this is where its later messages join one that waits.
void flight_sender::leave_behind_keys(flight& next) {
    const message_list messages = next.sent_messages();
    flight::remainder left;
    for (std::uint32_t position = 0; position < messages.count; ++position) {
        const std::uint32_t index = next.batch_index(position);
        const std::uint64_t key = context_.definition.order_by ? queue_.key_of(next, index) : 0;
        if (room_->put_behind_key({next.batch, index}, messages.copy(position), key, next.tries_of(position)))
            next.departed.push_back(index);
        else
            left.add(index, next.tries_of(position));
    }
    if (next.departed.empty()) return;
    next.keep_only(std::move(left.index), std::move(left.tried));
    next.unsettled -= static_cast<std::uint32_t>(next.departed.size());
    queue_.note_departures(next);
    next.departed.clear();
}

void flight_sender::send(flight& next) {
    next.departed.clear();
    if (room_ != nullptr && room_->may_block() && !next.is_recalled) {
        leave_behind_keys(next);
        if (next.unsettled == 0) return end(next);
    }
    next.at = flight::stage::sending;
    next.responses.clear();
    order_.note_send_started();
    flushes_.note_send_started(next.slot->number);
    next.send.messages = next.sent_messages();
    next.outcomes.assign(next.send.messages.count, outcome{});
    next.send.outcomes = list<outcome>{next.outcomes};
    next.send.texts.clear();
    next.sent_ns = context_.observed_ns();
    if (context_.waits_in != waiting_place::step) context_.notes->begin_send(&next, next.send.messages);
    const status answer = next.is_recalled ? status::cancelled : next.slot->top->send(next.send);
    if (answer != status::pending) on_sent(next, answer);
}

void flight_sender::on_sent(flight& sent, status answer) {
    if (&sent == recalled_) return hold(answer);
    if (context_.waits_in != waiting_place::step) context_.notes->end_send(&sent);
    order_.note_send_ended();
    flushes_.note_send_ended(sent.slot->number);
    context_.meter.on_send_completed();
    if (serial_sends_ != 0 && sent.has_delivered()) --serial_sends_;
    if (plan_.window_ceiling != 0) {
        const std::chrono::nanoseconds now{context_.clock->now_steady()};
        queue_.resize_window(sent.has_delivered(), context_.links.distance->longest(), now);
    }
    if (shutdown_.is_hurrying() && sent.has_delivered()) extend_stop();
    route_observer* const observer = context_.observer;
    const std::uint64_t now = context_.observed_ns();
    if (observer != nullptr) observer->on_sent(now - sent.sent_ns);

    // The common case needs no entry for each message.
    const bool is_whole_batch = sent.index.empty() && sent.responses.empty();
    if (is_whole_batch && std::ranges::all_of(sent.outcomes, [](const outcome& result) { return result.delivered(); })) {
        health_.note_send_succeeded();
        if (room_ != nullptr && room_->owns(sent.batch)) forget_notes(*context_.notes, sent.messages);
        sent.unsettled = 0;
        if (observer != nullptr) observer->on_settled(sent.messages.count, now - sent.received_ns);
        return settle(sent, acks_.range(0, sent.messages.count));
    }
    const bool had_failed = sent.first_failed_at != 0;
    if (sent.is_recalled || answer == status::bad_config) spare_attempts(sent);
    review_.review(sent, answer);
    queue_.note_departures(sent);
    if (!sent.departed.empty() && plan_.pipelines_in_order && !may_collect_messages(context_.definition))
        serial_sends_ = serial_sends_after_departure;
    sent.is_recalled = false;
    sent.skipped.reset();
    if (!had_failed && sent.first_failed_at != 0) dispatch_queue::note_first_failure(sent);
    if (observer != nullptr) {
        const auto nacked = static_cast<std::size_t>(std::ranges::count(sent.entries, disposition::nack, &settle_entry::what));
        observer->on_settled(sent.entries.size() - nacked, now - sent.received_ns);
    }
    if (sent.entries.empty()) return retry_or_end(sent);
    settle(sent, list<const settle_entry>{sent.entries});
}

// Ordered sends behind it are cancelled too, because an output that is stuck may not return them by itself.
void flight_sender::recall(flight& target) {
    recalled_ = &target;
    target.is_recalled = true;
    if (target.timer.pending) context_.clock->cancel(target.timer);
    queue_.flights().each([&](flight& one) {
        const bool is_affected = &one == &target || (plan_.pipelines_in_order && one.sequence > target.sequence);
        if (!is_affected || one.at != flight::stage::sending) return;
        one.is_recalled = true;
        one.slot->top->cancel(one.send);
    });
}

// Its send still counts as in flight, so no ordered send overtakes it.
void flight_sender::hold(status answer) {
    held_answer_ = answer;
    order_.note_failure();
}

void flight_sender::release(std::optional<std::uint32_t> skipped) {
    flight* const target = std::exchange(recalled_, nullptr);
    const std::optional<status> answer = std::exchange(held_answer_, std::nullopt);
    if (!answer) return;
    target->skipped = skipped;
    on_sent(*target, *answer);
}

// A queue can have handed over a whole send window just before the output slowed down. Cancelling those sends would repeat what they
// have written. Nothing is read or retried any more, so the stop still ends.
void flight_sender::extend_stop() {
    const bool reads_queue = input_.leaf.has(promises::acknowledges) && input_.leaf.unit == settle_unit::message;
    if (context_.observer == nullptr || !reads_queue || shutdown_.drops_unsent() || shutdown_.empties_source()) return;
    if (context_.observer->extend_stop()) shutdown_.extend();
}

void flight_sender::settle(flight& sent, list<const settle_entry> entries) {
    sent.at = flight::stage::settling;
    sent.settle.batch = sent.batch;
    sent.settle.entries = entries;
    sent.settled.assign(entries.count, outcome{});
    sent.settle.outcomes = list<outcome>{sent.settled};
    const status answer = source_.settle(sent.settle);
    if (answer != status::pending) on_settled(sent, answer);
}

void flight_sender::on_settled(flight& settled, status answer) {
    settled.responses.clear();
    // The ledger accepts everything at once; only a middleware above it can say otherwise, and then the message comes again.
    const auto is_accepted = [](const outcome& result) { return result.settled() == settle_result::ok; };
    if (answer != status::ok || (!input_.middlewares.empty() && !std::ranges::all_of(settled.settled, is_accepted)))
        context_.warn(context_.definition.input.path, "a settlement was not accepted");
    retry_or_end(settled);
}

void flight_sender::retry_or_end(flight& settled) {
    queue_.note_settled(settled);
    if (settled.unsettled == 0 || shutdown_.is_late() || shutdown_.is_hurrying()) return end(settled);
    settled.at = flight::stage::pausing;
    settled.timer.pending = true;
    const std::uint64_t backoff_ns = order_.schedule(settled, queue_.flights());
    context_.clock->wait_until(later(context_.clock->now_steady(), backoff_ns), settled.timer);
}

void flight_sender::on_backoff_ended(flight& failed) {
    failed.timer.pending = false;
    if (plan_.pipelines_in_order) return;  // send_ready starts it, in its order
    if ((failed.timer.was_cancelled && !failed.is_recalled) || shutdown_.is_hurrying()) return end(failed);
    send(failed);
}

void flight_sender::end(flight& ended) {
    ended.at = flight::stage::done;
    ended.is_recalled = false;
    if (&ended == recalled_) recalled_ = nullptr;
    if (gate_ != nullptr) gate_->end(ended.slot->number);
    if (ended.unsettled != 0 && room_ != nullptr && context_.definition.order_by && room_->owns(ended.batch)) order_.forbid_gaps();
    if (ended.unsettled != 0) order_.note_returned();
    queue_.release(ended);
    context_.publish_bytes(input_.book->bytes());
}

void flight_sender::note_stop() {
    if (plan_.retries_in_place && context_.links.phase_redelivers) order_.forbid_gaps();
}

void flight_sender::cancel_sends() {
    queue_.flights().each([](flight& one) {
        if (one.at == flight::stage::sending) one.slot->top->cancel(one.send);
    });
}

void flight_sender::cancel_backoffs() {
    queue_.flights().each([this](flight& one) {
        if (one.timer.pending) context_.clock->cancel(one.timer);
    });
}

bool flight_sender::is_settling() const {
    return queue_.flights().any([](const flight& one) { return one.at == flight::stage::settling; });
}

}  // namespace mqb::core
