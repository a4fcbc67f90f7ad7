#include "publisher.hpp"

#include "support/unsent_bytes.hpp"
#include "trial.hpp"

#include <mqb/sdk/broker/association.hpp>
#include <mqb/sdk/broker/secrets.hpp>

namespace mqb::mqtt {

sdk::promises publisher::promise(const config& with) {
    sdk::promises all = broker::publisher::promise(with);
    // An MQTT 5 acknowledgement can refuse one message for now, while the broker accepts the next. MQTT orders only within a topic.
    if ((!with.is_v5() || with.qos == 0) && !with.topic.has_tokens() && !with.request_reply) all.orders_on_request();
    return with.qos == 0 && !with.request_reply ? all.unconfirmed() : all;
}

broker::window_limits publisher::limits_of(const config& options, const sdk::context& creation) {
    if (!options.has_automatic_window()) return {.fixed = options.window()};
    return {.initial = min_default_window, .max_messages = options.window(), .max_bytes = creation.byte_budget() / 2};
}

std::string publisher::next_client_id() {
    constexpr std::size_t random_digits = 12;
    if (!config_.unique_client_id.value_or(!config_.client_id)) return id_.claim();
    return sdk::join(id_.text(), '-', name().substr(name().size() - random_digits));
}

void publisher::open() {
    broker::reread_secrets(config_);
    const std::string id = next_client_id();
    const auto filters = reply_topic_.empty() ? std::vector<std::string>{} : std::vector{reply_topic_};
    failover_.connect(config_.servers(), [&](const broker::url& server) {
        const auto stops = [this] { return is_stopping(); };
        if (is_check_)
            open_trial(session_, config_, server, id, left_out_, stops);
        else
            session_.emplace(config_, server, id, subscriptions{filters}, left_out_, stops);
        if (is_check_) session_->probe_subscriptions(filters, stops);
        try {
            session_->announced().check_publishing(config_, server.address());
        } catch (const sdk::failure&) {
            session_->part(true);  // withdraws the will
            throw;
        }
    });
    if (had_protocol_error_ && config_.is_v5()) session_->watch_for_size_refusals();
}

void publisher::close() noexcept {
    if (session_ && is_stopping()) session_->part(true);
    session_.reset();
    unconfirmed_.clear();
    window_.reset();
    confirmation_wait_ = {};
}

bool publisher::retains(sdk::message_view message) const {
    const auto flag = config_.retain == retention::as_received ? message.metadata().get(retain_key) : std::nullopt;
    return config_.retain == retention::always || (flag && broker::flag_of(*flag) == true);
}

bool publisher::publish(broker::ticket number, sdk::message_view message) {
    const auto now = broker::clock::now();
    if (unconfirmed_.size() >= window_.size(now)) return false;
    // The library copies each payload into a packet. A short queue reuses that memory while it is still in the processor's cache.
    constexpr std::size_t max_queued_bytes = 256 << 10;
    awaits_write_ = session_->queued_bytes() >= max_queued_bytes;
    if (awaits_write_) return false;
    const std::string& topic = topics_.of(message);
    if (topics_.is_templated() && !is_topic(topic))
        topics_.reject("is not a valid topic: it has a wildcard, a control character or too many levels");
    std::optional<broker::addressing> address;
    if (config_.request_reply) address = {reply_topic_, correlation_of(number)};
    const bool wraps_deletion = !config_.is_v5() && config_.envelope && broker::is_tombstone(message) && retains(message);
    if (wraps_deletion && !std::exchange(has_warned_of_tombstones_, true))
        host().warn("a tombstone is retained as an envelope; to clear the retained message instead, set envelope: false or protocol: v5");
    const int packet = session_->publish(topic, config_.qos, retains(message), message, address ? &*address : nullptr);
    window_.note_arrival(1, message.text().size());
    if (!unconfirmed_.emplace(packet, unconfirmed{number, now}).second)
        throw sdk::disconnected("the broker has not confirmed a message after 65535 later ones");
    return true;
}

void publisher::flush() {
    try {
        session_->write();
    } catch (const sdk::failure& loss) {
        classify_loss(loss);
        throw;
    }
    if (!session_->confirmations.empty()) hurry(std::chrono::milliseconds(holds_confirmations() ? 2 : 0));
    if (std::exchange(awaits_write_, false) && !session_->has_unwritten()) hurry();
    if (config_.qos == 1 && !config_.request_reply) await_confirmations();
}

void publisher::await_confirmations() {
    const auto now = broker::clock::now();
    const std::size_t window = std::min<std::size_t>(window_.size(now), session_->announced().receive_maximum);
    confirmation_wait_.try_starting(unconfirmed_.size(), window, now);
    session_->wake_after(confirmation_wait_.awaited());
    const auto deadline = confirmation_wait_.deadline();
    if (deadline) hurry(std::chrono::ceil<std::chrono::milliseconds>(std::max(*deadline, now) - now));
}

void publisher::serve() {
    try {
        while (session_->messages.size() < config_.window() && session_->read()) {}
    } catch (const sdk::failure& loss) {
        take_all();  // a broker may refuse a message and close the connection: it must not come again
        classify_loss(loss);
        throw;
    }
    take_all();
}

// The host searches among the marked messages. With QoS 0, the one that ended the connection may already count as delivered.
void publisher::classify_loss(const sdk::failure& loss) {
    if (dynamic_cast<const protocol_error*>(&loss) != nullptr) had_protocol_error_ = true;
    if (config_.qos == 0 || unconfirmed_.empty() || session_->how_ended() == ending::outage) return;
    const broker::ticket first = unconfirmed_.begin()->second.number;
    if (unconfirmed_.size() > 1) {
        for (const auto& [packet, sent] : unconfirmed_) mark_suspect(sent.number, MQB_MAY_BE_REFUSED);
    } else if (session_->how_ended() == ending::oversized_packet) {
        refused(first, sdk::join(loss.what(), "; set max_message_bytes to the broker's limit"));
    } else {
        const std::string reason = sdk::join("the connection to ", session_->server().address(),
                                             " ends at this message, which may be too large for the broker or have a forbidden topic");
        mark_suspect(first, MQB_MAY_BE_REFUSED, reason);
    }
}

// With QoS 0 the library confirms what it has written. What still waits in the kernel for a slow broker could be discarded at the end.
bool publisher::holds_confirmations() const noexcept {
    return config_.qos == 0 && !config_.request_reply && support::unsent_tcp_bytes(session_->socket()).value_or(0) != 0;
}

void publisher::take_all() {
    if (!session_->confirmations.empty() && holds_confirmations()) return;
    const auto now = broker::clock::now();
    for (const auto [packet, reason] : session_->confirmations) {
        const auto found = unconfirmed_.extract(packet);
        if (!found) continue;
        window_.note_round_trip(now - found.mapped().published_at);
        take_confirmation(found.mapped().number, reason);
    }
    window_.note_progress(session_->confirmations.size(), now);
    confirmation_wait_.note_read(session_->confirmations.size(), now);
    // Under load the next wait starts soon, on the route's thread, which then need not wake this one to shorten its sleep.
    if (session_->confirmations.size() > 1) hurry(confirmation_wait::max_time);
    session_->confirmations.clear();
    for (const incoming& answer : session_->messages) answered(answer.head, answer.payload);
    session_->messages.clear();
}

std::string publisher::denial(sdk::message_view message) {
    return sdk::join("topic ", broker::quoted(topics_.of(message)), ": Not authorized; the user needs write access to publish to it");
}

void publisher::take_confirmation(broker::ticket number, int reason) {
    if (reason == MQTT_RC_SUCCESS) return confirmed(number);
    const auto message = message_of(number);
    if (!message) return;  // cancelled: the host may be freeing us, and takes no warning
    const std::string why = sdk::join("topic ", topics_.is_templated() ? "from the template" : broker::quoted(config_.topic), ": ",
                                      mosquitto_reason_string(reason));
    switch (reason) {
        case MQTT_RC_NO_MATCHING_SUBSCRIBERS:
            if (config_.request_reply) return put_off(number, why);
            if (!retains(*message)) {
                if (broker::association::is_request(*message)) return refused(number, sdk::join(broker::association::no_target, why));
                if (broker::association::is_for_requester(*message)) return refused(number, "the requester has gone: " + why);
                if (!std::exchange(has_told_of_nobody_, true)) host().warn(why + ": the broker keeps only retained messages");
            }
            return confirmed(number);
        case MQTT_RC_QUOTA_EXCEEDED: return back_off(number, why);
        case MQTT_RC_NOT_AUTHORIZED:
            if (!topics_.is_templated() && config_.retain != retention::as_received) throw sdk::bad_config(denial(*message));
            return refused(number, denial(*message));
        case MQTT_RC_TOPIC_NAME_INVALID:
        case MQTT_RC_PACKET_TOO_LARGE:
        case MQTT_RC_PAYLOAD_FORMAT_INVALID: return refused(number, why);
        default: return put_off(number, why);
    }
}

}  // namespace mqb::mqtt
