#include "publisher.hpp"

namespace mqb::amqp {

namespace {

constexpr const char* direct_reply_to = "amq.rabbitmq.reply-to";

}  // namespace

void publisher::open() {
    connection_.open();
    connection_.declare();
    if (!config_.exchange.empty()) connection_.require_exchange();
    if (config_.request_reply) connection_.consume(direct_reply_to, false);
    connection_.select_confirms();
}

// A channel with confirms takes no transaction.
void publisher::try_permissions() {
    connection_.close(true);
    connection_.open();
    connection_.try_writing();
}

void publisher::close() noexcept {
    connection_.close(is_stopping());
    unconfirmed_.clear();
    published_ = 0;
}

// The library would wait in its write, and read neither confirms nor why the broker takes nothing.
bool publisher::has_room() {
    if (unchecked_bytes_ < 16 << 10) return true;
    pollfd room{connection_.socket(), POLLOUT, 0};
    waits_for_room_ = ::poll(&room, 1, 0) == 0;
    if (!waits_for_room_) unchecked_bytes_ = 0;
    return !waits_for_room_;
}

bool publisher::publish(broker::ticket number, sdk::message_view message) {
    if (connection_.is_blocked() || !has_room()) return false;
    unchecked_bytes_ += message.payload().size() + message.metadata().raw().size + 100;
    std::optional<broker::addressing> address;
    if (config_.request_reply) address = {direct_reply_to, correlation_of(number)};
    connection_.publish(config_.exchange, config_.queue, !config_.subscribe_mode, message, address ? &*address : nullptr);
    unconfirmed_.emplace_hint(unconfirmed_.end(), ++published_, number);
    return true;
}

void publisher::serve() {
    waits_for_room_ = false;
    while (const incoming* one = connection_.next()) {
        if (one->what == incoming::kind::delivery)
            answered(one->head, one->body);
        else if (one->what == incoming::kind::returned)
            take_returned(*one);
        else
            take_confirm(*one);
    }
}

void publisher::take_confirm(const incoming& confirm) {
    const auto end = unconfirmed_.upper_bound(confirm.tag);
    for (auto at = confirm.is_multiple ? unconfirmed_.begin() : unconfirmed_.lower_bound(confirm.tag); at != end;
         at = unconfirmed_.erase(at)) {
        if (confirm.what == incoming::kind::ack)
            confirmed(at->second);
        else
            put_off(at->second, sdk::join("the broker has not taken it (basic.nack): is the queue of \"", config_.queue, "\" full?"));
    }
}

// It comes without its number, and is confirmed afterwards (C025). All that it might be have failed: a repeat is better than a loss.
void publisher::take_returned(const incoming& returned) {
    for (const auto& [tag, number] : unconfirmed_)
        if (const auto message = message_of(number); message && message->text() == returned.body) put_off(number, returned.why);
}

}  // namespace mqb::amqp
