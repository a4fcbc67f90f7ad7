#include "publisher.hpp"

namespace mqb::zeromq {

sdk::promises publisher::promise(const config& with) {
    sdk::promises all = broker::publisher::promise(with);
    if (!with.is_answered() && !with.is(pattern::router)) all.orders_on_request();  // no message is ever retried
    return with.is(pattern::req) ? all.responds() : with.ack ? all : all.unconfirmed();
}

void publisher::close() noexcept {
    connection_.reset();
    unanswered_.clear();
    subscriptions_ = 0;
}

// PUB and ROUTER say that there is room while any peer has some.
pollfd publisher::watched() {
    const bool tells_of_room = !config_.is(pattern::pub) && !config_.is(pattern::router);
    if (connection_->is_ready(ZMQ_POLLIN | (waits_for_room_ && tells_of_room ? ZMQ_POLLOUT : 0))) hurry();
    if (waits_for_room_ && !tells_of_room) hurry(std::chrono::milliseconds(5));
    return connection_->watched();
}

void publisher::write(broker::ticket number, sdk::message_view message) {
    writer_.clear();
    if (config_.is_answered()) writer_.add(correlation_of(number)), writer_.add("");
    if (has_topic_frame()) writer_.add(std::string(topics_.of(message)));
    if (config_.is(pattern::router)) {
        const auto to = message.metadata().get(routing_id_key);
        if (!to) throw sdk::rejected("a router needs the metadata ", routing_id_key);
        writer_.add(std::string(to->value()));
    }
    writer_.add(config_.format, message);
    std::size_t bytes = 0;
    for (const std::string_view frame : writer_.all()) bytes += frame.size();
    if (bytes > config_.max_message_bytes) throw sdk::rejected(bytes, " bytes exceed max_message_bytes (", config_.max_message_bytes, ')');
}

bool publisher::publish(broker::ticket number, sdk::message_view message) {
    if (subscriptions_ < config_.wait_for_subscribers) return false;
    if (config_.is(pattern::pub) && subscriptions_ == 0) return ++unheard_, confirmed(number, MQB_DISCARDED), true;
    write(number, message);
    switch (connection_->data().send(writer_.all(), message.raw().payload)) {
        case socket::outcome::sent: config_.is_answered() ? unanswered_.push_back(number) : confirmed(number); break;
        case socket::outcome::unroutable: put_off(number, sdk::join("no connected peer matches the message's ", routing_id_key)); break;
        case socket::outcome::full:
            if (config_.on_full == when_full::wait) return waits_for_room_ = true, false;
            ++dropped_;
            confirmed(number, MQB_DISCARDED);
    }
    return true;
}

void publisher::flush() {
    if (dropped_ != 0) host().count("dropped_at_high_water_mark", std::exchange(dropped_, 0));
    if (unheard_ != 0) host().count("sent_without_subscriber", std::exchange(unheard_, 0));
}

void publisher::serve() {
    constexpr int most_at_once = 4096;
    waits_for_room_ = false;
    const bool has_lost_peer = connection_->serve();
    for (int i = 0; i < most_at_once && !config_.is(pattern::push) && connection_->data().receive(frames_, config_.max_message_bytes);
         ++i) {
        if (config_.is(pattern::pub) && frames_.all().size() == 1) take_subscription(frames_.all()[0]);
        if (config_.is_answered()) take_answer();
    }
    while (!unanswered_.empty() && !message_of(unanswered_.front())) unanswered_.pop_front();
    if (!has_lost_peer || unanswered_.empty()) return;
    // Which of them that peer had, the socket does not tell. The host tells an outage from a message that ends its peer.
    constexpr std::string_view reason = "a peer disconnected before it responded";
    if (config_.ack) throw sdk::disconnected(reason);
    for (const broker::ticket number : std::exchange(unanswered_, {})) uncertain(number, reason);
}

// A byte that says whether it begins or ends, then the prefix.
void publisher::take_subscription(std::string_view frame) {
    if (frame.empty() || (has_topic_frame() && !topics_.is_templated() && !config_.topic.value_or("").starts_with(frame.substr(1)))) return;
    subscriptions_ = std::max(0, subscriptions_ + (frame[0] == 1) - (frame[0] == 0));
}

void publisher::take_answer() {
    const frame_views all = frames_.all();
    const auto number = all.size() >= 2 ? ticket_of(all[0]) : std::nullopt;
    if (!number) return;
    if (frames_.is_cut()) return refused(*number, sdk::join("its response of ", frames_.bytes(), " bytes exceeds max_message_bytes"));
    if (config_.ack) return all.back() == ack_word ? answered_with_nothing(*number) : put_off(*number, "the peer responded with NACK");
    reader_.begin(all.size() > 3 || config_.format == framing::plain ? framing::multipart : framing::json, all.subspan(2));
    if (!reader_.next()) return answered_with_nothing(*number);
    do answered(*number, reader_.head, reader_.payload);
    while (reader_.next());
}

}  // namespace mqb::zeromq
