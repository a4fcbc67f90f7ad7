#include "publisher.hpp"

namespace mqb::mqtt {

sdk::promises publisher::promise(const config& with) {
    sdk::promises all = broker::publisher::promise(with);
    return with.qos == 0 && !with.request_reply ? all.unconfirmed() : all;
}

void publisher::open() {
    session_.emplace(config_, id_.claim(), reply_topic_, left_out_, [this] { return is_stopping(); });
}

void publisher::close() noexcept {
    if (session_ && is_stopping()) session_->part(true);
    session_.reset();
    unconfirmed_.clear();
}

bool publisher::publish(broker::ticket number, sdk::message_view message) {
    if (unconfirmed_.size() >= config_.window()) return false;
    std::optional<broker::addressing> address;
    if (config_.request_reply) address = {reply_topic_, correlation_of(number)};
    const auto flag = config_.retain == retention::as_received ? message.metadata().get(retain_key) : std::nullopt;
    const bool retains = config_.retain == retention::always || (flag && broker::flag_of(*flag) == true);
    const int packet = session_->publish(config_.topic, config_.qos, retains, message, address ? &*address : nullptr);
    if (!unconfirmed_.emplace(packet, number).second) throw sdk::disconnected("the broker has left a message unconfirmed for 65535 others");
    return true;
}

void publisher::flush() {
    session_->write();
    if (!session_->confirmations.empty()) hurry();
}

void publisher::serve() {
    try {
        while (session_->messages.size() < config_.window() && session_->read()) {}
    } catch (const sdk::failure&) {
        take_all();  // a broker may refuse a message and close the connection: it must not come again
        throw;
    }
    take_all();
}

void publisher::take_all() {
    for (const auto [packet, reason] : session_->confirmations)
        if (const auto found = unconfirmed_.extract(packet)) take_confirmation(found.mapped(), reason);
    session_->confirmations.clear();
    for (const incoming& answer : session_->messages) answered(answer.head, answer.payload);
    session_->messages.clear();
}

void publisher::take_confirmation(broker::ticket number, int reason) {
    if (reason == MQTT_RC_SUCCESS) return confirmed(number);
    if (!message_of(number)) return;  // cancelled: the host may be freeing us, and takes no warning
    const std::string why = sdk::join("topic \"", config_.topic, "\": ", mosquitto_reason_string(reason));
    switch (reason) {
        case MQTT_RC_NO_MATCHING_SUBSCRIBERS:
            if (config_.request_reply) return put_off(number, why);
            if (!std::exchange(has_told_of_nobody_, true)) host().warn(why + ": the broker keeps only what is retained");
            return confirmed(number);
        case MQTT_RC_NOT_AUTHORIZED:
        case MQTT_RC_TOPIC_NAME_INVALID:
        case MQTT_RC_PACKET_TOO_LARGE:
        case MQTT_RC_PAYLOAD_FORMAT_INVALID: return refused(number, why);
        default: return put_off(number, why);
    }
}

}  // namespace mqb::mqtt
