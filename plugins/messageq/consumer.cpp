#include "consumer.hpp"

namespace mqb::messageq {

// A check only looks the queue up. Attaching it would exclude the route, and detaching it can discard its messages.
void consumer::open() {
    ++lane_;
    if (!is_check_) return void(connection_.emplace(config_, config_.queue));
    connection_.emplace(config_, std::nullopt);
    if (!broker::number_in<std::uint16_t>(config_.queue)) connection_->resolve(config_.queue, false);
}

void consumer::take(sdk::batch& to, std::vector<receipt>& receipts, const sdk::receive_call& call) {
    while (to.takes(call, 1)) {
        if (!held_) held_ = connection_->get();
        if (!held_) return hurry(std::chrono::milliseconds(config_.poll_interval_ms));
        // PAMS cannot look ahead. A non-recoverable message that is held here is lost if the route stops.
        if (!to.takes(call, held_->data.size())) return;
        const wire_message got = *std::exchange(held_, std::nullopt);
        describe(got, head_);
        if (std::ssize(got.data) > config_.max_message_bytes)
            head_.set_fault(sdk::join(got.data.size(), " bytes exceed max_message_bytes (", config_.max_message_bytes, ')'));
        head_.add_to(to, got.data).lane(lane_).delivery_count(got.may_be_duplicate ? 2 : 1);
        receipts.push_back({lane_, got.source, got.is_recoverable ? std::optional(got.number) : std::nullopt});
        if (!got.is_recoverable && std::exchange(warns_of_loss_, false))
            host().warn(
                "delivery is not at least once: a sender uses non-recoverable delivery, and MessageQ does not redeliver such messages");
    }
}

bool consumer::record(const receipt& of, const sdk::settle_entry& /*entry*/) {
    if (of.lane == lane_ && of.number && !connection_->confirm(*of.number)) give_back(of);
    return of.lane == lane_;
}

void consumer::reply(const receipt& of, sdk::message_view /*question*/, sdk::message_view answer) {
    try {
        if (!connection_->put(of.source, wire_message_of(answer, config_, left_out_), true)) throw sdk::rejected("pams_put_msg timed out");
    } catch (const sdk::failure& why) {
        if (why.answer == sdk::status::disconnected) throw;
        throw sdk::rejected(why.what());
    }
}

void consumer::give_back(const receipt& of) {
    if (of.lane != lane_) return;
    ++lane_;
    if (held_ && held_->is_recoverable) held_.reset();
    connection_->redeliver();
}

}  // namespace mqb::messageq
