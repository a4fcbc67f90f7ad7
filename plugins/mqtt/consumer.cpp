#include "consumer.hpp"

namespace mqb::mqtt {

sdk::promises consumer::promise(const config& with) {
    sdk::promises all;
    all.acknowledges(sdk::settles::batch).takes(MQB_REPLY).unsettled(0, 1);
    const bool is_kept = with.qos != 0 && !with.clean_session && (!with.is_v5() || with.session_expiry_interval != 0u);
    return is_kept ? all.keeps_position() : all.clear(MQB_ACKNOWLEDGES);
}

void consumer::open() {
    session_.emplace(config_, id_.claim(), config_.topic, left_out_, [this] { return is_stopping(); });
    quiet_.restart();
}

void consumer::close() noexcept {
    if (session_ && (is_stopping() || is_given_back_)) session_->part(may_write());
    session_.reset();
    unsettled_ = unacknowledged_ = 0;
    is_given_back_ = has_asked_for_end_ = false;
}

void consumer::serve() {
    // MQTT has no other way to have a message again.
    if (is_given_back_ && is_asked() && unsettled_ == 0) close(), open();
    session_->confirmations.clear();
    // The library expects the answer to its ping, which nobody would read while nothing is asked for.
    may_write() && (is_asked() || session_->has_unwritten()) ? flush() : session_->keep_alive();
}

void consumer::flush() {
    if (!may_write()) return;
    session_->write();
    unacknowledged_ = 0;
}

void consumer::take(sdk::batch& to, std::vector<receipt>& receipts, const sdk::receive_call& call) {
    if (!may_read()) return;
    // A message that was read and did not fit holds up the acknowledgements of the batch before it: no more is read until they have left.
    const bool reads = unacknowledged_ == 0 || unsettled_ != 0;
    for (auto& messages = session_->messages; to.takes(call);) {
        if (messages.empty()) {
            if (reads && session_->read()) continue;
            break;
        }
        if (!to.takes(call, messages.front().payload.size())) break;
        messages.front().head.add_to(to, messages.front().payload);
        messages.pop_front();
    }
    receipts.resize(to.size());
    unsettled_ += to.size();
    unacknowledged_ += to.size();
    if (to.size() != 0) quiet_.restart(), has_asked_for_end_ = false;
}

// A broker does not tell how much it has: it is quiet, and answers something else.
bool consumer::is_drained() {
    if (has_asked_for_end_) return !session_->is_in_round_trip() && std::exchange(has_asked_for_end_, false);
    has_asked_for_end_ = may_write() && quiet_.is_due(3 * tick);
    if (has_asked_for_end_) session_->start_round_trip();
    return false;
}

void consumer::reply(const receipt&, sdk::message_view question, sdk::message_view answer) {
    const std::string topic = broker::reply_address(question);
    // Under $ a broker takes orders, which a sender must not give in our name.
    if (!is_topic(topic) || topic.starts_with('$')) throw sdk::rejected("its reply_to is no topic for answers");
    const auto address = broker::addressing::of_answer_to(question);
    session_->publish(topic, 1, false, answer, &address);
}

}  // namespace mqb::mqtt
