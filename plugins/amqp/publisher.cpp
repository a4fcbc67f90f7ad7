#include "publisher.hpp"

#include <mqb/sdk/broker/association.hpp>
#include <mqb/sdk/broker/secrets.hpp>

namespace mqb::amqp {

namespace {

constexpr const char* direct_reply_to = "amq.rabbitmq.reply-to";

}  // namespace

sdk::promises publisher::promise(const config& with) {
    sdk::promises all = broker::publisher::promise(with);
    // Any other queue can have a length limit, at which it rejects one message and accepts the next.
    const bool is_one_stream = with.queue_type == "stream" && !with.queue.has_tokens() && !with.exchange.is_set() && !with.routing_key;
    if (is_one_stream && !with.request_reply) all.orders_on_request();
    return with.mandatory || with.request_reply ? all : all.unconfirmed();
}

void publisher::open() {
    broker::reread_secrets(config_);
    connection_.open();
    const bool has_queue = !config_.queue.empty() && !config_.broadcasts() && !exchanges_.is_templated();
    const bool is_confirmed = has_queue && topology_.prepare_queue(config_.queue);
    topology_.prepare_exchange(config_.exchange);
    if (has_queue && !is_confirmed && config_.exchange.empty() && !is_inspected_) topology_.inspect(config_.queue);
    if (!config_.persistent) topology_.guarantee().weakened("persistent is false, so a broker restart loses messages");
    is_inspected_ = true;
    for (const std::string& description : topology_.take_created()) report_created(description);
    if (config_.request_reply) connection_.consume_without_acknowledging(direct_reply_to);
    connection_.select_confirms();
}

// A channel with confirms takes no transaction.
void publisher::try_permissions() {
    connection_.close(true);
    connection_.open();
    if (exchanges_.is_templated()) return;
    try {
        connection_.try_writing(config_.exchange, keys_.is_templated() ? "" : config_.routing_key.value_or(config_.queue).c_str());
    } catch (const sdk::failure& refused) {
        // A topic permission depends on the key, which only a message provides.
        const bool concerns_key = std::string_view(refused.what()).find("access to topic") != std::string_view::npos;
        if (!keys_.is_templated() || !concerns_key) throw;
    }
}

void publisher::close() noexcept {
    requesters_.close(is_stopping());
    connection_.close(is_stopping());
    unconfirmed_.clear();
    prepared_.clear();
    published_ = 0;
}

// Publishing to an exchange that is missing or forbidden would close the channel of all messages. False: wait for the next turn.
bool publisher::prepare(const std::string& exchange, const std::string& key, sdk::message_view message) try {
    if (exchange.size() > 255) exchanges_.reject("is longer than 255 bytes");
    if (key.size() > 255) keys_.reject("is longer than 255 bytes");
    const bool is_direct = exchange.empty() && is_direct_reply_address(key);
    const bool is_reply = exchange.empty() && (is_direct || key.starts_with("amq.gen-") || broker::association::is_for_requester(message));
    if (keys_.is_templated() && exchange.empty() && key.starts_with("amq.") && !is_reply) keys_.reject("is reserved by the broker");
    if (is_direct && turn_.is_due(tick)) {
        hurry();
        return false;
    }
    if (is_direct && !requesters_.is_listening(key)) keys_.reject("has no consumer: the requester has gone");
    const bool declares_queue = exchange.empty() && !exchanges_.is_templated() && config_.queue.has_tokens() && config_.create && !is_reply;
    const std::string& name = declares_queue ? key : exchange;
    if ((!declares_queue && !exchanges_.is_templated()) || prepared_.find(name)) return true;
    hurry();  // the library queues the frames that arrive while it waits
    if (turn_.is_due(tick)) return false;
    return prepared_.get(name, [&] {
        if (declares_queue) return topology_.prepare_queue(key), true;
        topology_.prepare_exchange(exchange);
        topology_.require_writable(exchange, key);
        return true;
    });
} catch (const sdk::failure& failed) {
    if (failed.answer == sdk::status::bad_config) throw sdk::rejected(failed.what());
    throw;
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
    const std::string &exchange = exchanges_.of(message), &key = keys_.of(message);
    if (is_templated() && !prepare(exchange, key, message)) return false;
    unchecked_bytes_ += message.payload().size() + message.metadata().raw().size + 100;
    std::optional<broker::addressing> address;
    if (config_.request_reply) address = {direct_reply_to, correlation_of(number)};
    const bool is_direct = exchange.empty() && is_direct_reply_address(key);
    connection_.publish(exchange, key, config_.mandatory && !config_.broadcasts() && !is_direct, message, address ? &*address : nullptr);
    unconfirmed_.emplace_hint(unconfirmed_.end(), ++published_,
                              unconfirmed{number, is_templated() ? hash_of_destination(exchange, key) : 0});
    return true;
}

void publisher::serve() {
    waits_for_room_ = false;
    turn_.restart();
    requesters_.serve();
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
            confirmed(at->second.number);
        else
            take_nack(at->second.number);
    }
}

void publisher::take_nack(broker::ticket number) {
    const std::string why = sdk::join("the broker rejected the message (basic.nack): is the queue ",
                                      config_.queue.empty() ? "" : "of " + broker::quoted(config_.queue) + ' ', "full?");
    if (is_order_required()) throw sdk::disconnected(why);
    const auto message = message_of(number);
    if (is_templated() && message && broker::association::is_for_requester(*message)) return refused(number, why);
    if (is_templated()) return put_off(number, why);
    back_off(number, why);
}

// It comes without its number, and is confirmed afterwards (C025). All that it might be have failed: a repeat is better than a loss.
void publisher::take_returned(const incoming& returned) {
    // Connecting again declares a queue that has been deleted.
    const bool names_queue = !is_templated() && config_.exchange.empty() && !config_.routing_key;
    const std::string why = names_queue ? sdk::join("the queue ", broker::quoted(config_.queue), " does not exist (", returned.why,
                                                    "); check the name, or create it")
                                        : returned.why;
    if ((names_queue && config_.create) || is_order_required()) throw sdk::disconnected(why);
    for (const auto& [tag, one] : unconfirmed_) {
        const auto message = is_templated() && one.destination != returned.returned_from ? std::nullopt : message_of(one.number);
        if (!message || message->text() != returned.body) continue;
        if (!is_templated())
            put_off(one.number, why);
        else if (broker::association::is_request(*message))
            refused(one.number, sdk::join(broker::association::no_target, returned.why));
        else
            refused(one.number, returned.why);
    }
}

}  // namespace mqb::amqp
