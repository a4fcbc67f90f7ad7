#include "core/route/path/route_reader.hpp"

#include "core/route/path/retry_order.hpp"
#include "core/waiting/waiting_room.hpp"

#include <algorithm>

namespace mqb::core {

route_reader::route_reader(route_context& context, const route_health& health, route_tasks& tasks, dispatch_queue& queue,
                           const input_chain& input, consumer& source, waiting_room* room)
    : context_(context), health_(health), tasks_(tasks), queue_(queue), ledger_(*input.book), source_(source), room_(room),
      has_middlewares_(!input.middlewares.empty()) {
    receive_.owner = this;
    receive_.done = [](call& ended, status answer) noexcept { static_cast<own_receive&>(ended).owner->on_received(answer); };
}

bool route_reader::may_read() const noexcept {
    const chain_links& links = context_.links;
    if (context_.shutdown.is_stopping()) {
        const bool makes_progress = !receive_.began_in_stop || (receive_.batch != nullptr && !health_.is_in_trouble());
        return !receive_.is_pending && makes_progress && !context_.shutdown.drops_unsent() && links.would_lose();
    }
    if (is_waiting() || (health_.is_paused() && links.batches_read_ahead == 0) || !queue_.wants_more()) return false;
    if (room_ != nullptr && room_->is_backlogged()) return false;
    if (ledger_.has_due() || links.hold_messages()) return true;
    if (state_ == input_state::ended) return false;
    if (state_ == input_state::provisional) return is_all_settled() && !tasks_.holds_input();
    // What fills the budget may wait in a middleware, such as the rest of a packed message. If not, the ledger holds the receive.
    return (has_middlewares_ && queue_.is_empty()) || ledger_.has_room_for_bytes();
}

bool route_reader::expects_no_batch() const noexcept {
    if (!ledger_.has_room_for_bytes() && byte_share() != 0) return true;
    if (state_ != input_state::open || context_.shutdown.is_stopping() || health_.is_paused()) return true;
    return ledger_.leaf_is_at_end() && context_.links.batches_read_ahead == 0;
}

std::uint64_t route_reader::byte_share() const noexcept {
    return context_.observer != nullptr ? context_.observer->byte_share(route_.byte_share) : route_.byte_share;
}

std::uint64_t route_reader::max_bytes(std::uint64_t share) const noexcept {
    constexpr std::uint64_t batches_per_share = 3;  // so that reading, sending and settling overlap
    std::uint64_t bytes = ledger_.room_for(route_.batch_bytes);
    if (has_middlewares_ && !ledger_.has_room_for_bytes()) bytes = std::min(route_.batch_bytes, route_.max_in_flight_bytes);
    return share == 0 ? bytes : std::min(bytes, share / batches_per_share + 1);
}

bool route_reader::read() {
    const std::uint64_t share = byte_share();
    ledger_.set_most_bytes(share != 0 ? share : route_.max_in_flight_bytes);
    if (!may_read()) return false;
    if (receive_.batch != nullptr) context_.meter.on_next_batch();
    context_.links.reads = health_.is_paused() ? chain_links::reading::paused : chain_links::reading::ahead;
    receive_.batch = nullptr;
    receive_.max_messages = route_.batch_size;
    receive_.max_bytes = max_bytes(share);
    receive_.drain = context_.drains();
    receive_.texts.clear();
    receive_.began_in_stop = context_.shutdown.is_stopping();
    receive_.began_settled = is_all_settled();
    receive_.received_before = context_.counters.received.get();
    receive_.is_pending = true;
    const status answer = source_.receive(receive_);
    if (answer == status::pending) return false;
    on_received(answer);
    return true;
}

// Only the delivery of due messages makes room in a full store.
bool route_reader::read_due() {
    if (room_ == nullptr || context_.shutdown.is_stopping() || !queue_.wants_more()) return false;
    if (health_.is_paused() && !health_.is_paused_for(cause_code::waiting_unwritable)) return false;
    const std::optional<due_batch> due = room_->take_due();
    if (due) queue_.add(due->handle, due->messages, context_.observed_ns());
    return due.has_value();
}

void route_reader::on_received(status answer) {
    receive_.is_pending = false;
    switch (answer) {
        case status::ok: break;
        case status::end: return on_end();
        case status::cancelled:
            if (context_.shutdown.is_stopping() || health_.is_paused() || context_.shutdown.empties_source()) return;
            [[fallthrough]];
        case status::retry:
        case status::pending:
        case status::disconnected: return back_off(answer);
        case status::bad_config:
        case status::rejected:
        case status::unsupported: return context_.fail_call(route_.input.path, receive_, "cannot be read", answer);
    }
    if (receive_.batch == nullptr) return delay_.start_after(to_ns(route_.empty_batch_delay));
    last_failure_.failures = 0;
    if (state_ == input_state::provisional) state_ = input_state::open;
    if (context_.observer != nullptr) context_.observer->on_received(receive_.messages);
    if (room_ != nullptr) room_->note_received(receive_.messages);
    queue_.add(receive_.batch, receive_.messages, context_.observed_ns());
    context_.publish_bytes(ledger_.bytes());
}

void route_reader::on_end() {
    if (has_ended()) return;
    // What a middleware has taken out in between may come back, too.
    const bool nothing_can_return = receive_.began_settled && receive_.received_before == context_.counters.received.get();
    const bool is_final = (!context_.drains() || nothing_can_return) && tasks_.accepts_end(receive_.received_before);
    state_ = is_final ? input_state::ended : input_state::provisional;
}

void route_reader::back_off(status answer) {
    last_failure_.error = explanation_of(receive_, answer);
    if (last_failure_.failures == 0) context_.warn(route_.input.path, last_failure_.error);
    delay_.start_after(backoff_after(last_failure_.failures++));
}

void route_reader::announce_stop() {
    stop_notice_.id = "input.stopping";
    stop_notice_.request = "{}";
    stop_notice_.done = [](call&, status) noexcept {};
    (void)ledger_.control(stop_notice_);  // whatever it answers, it is read to its end
}

void route_reader::interrupt() {
    if (receive_.is_pending) source_.cancel(receive_);
    delay_.cancel();
}

}  // namespace mqb::core
