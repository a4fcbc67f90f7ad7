#include "publisher.hpp"

namespace mqb::zeromq {

sdk::promises publisher::promise(const config& with) {
    sdk::promises all = broker::publisher::promise(with);
    if (!with.is_answered() && !with.is(pattern::router)) all.orders_on_request();  // no message is ever retried
    return with.is(pattern::req) ? all.responds() : with.ack ? all : all.unconfirmed();
}

void publisher::close() noexcept {
    if (connection_ && !queue_.is_empty() && !has_confirmed_queued_) connection_->abandon_queue();
    connection_.reset();
    queue_.clear();
    has_confirmed_queued_ = false;
    unanswered_.clear();
    subscriptions_ = 0;
}

// PUB and ROUTER say that there is room while any peer has some.
pollfd publisher::watched() {
    const bool tells_of_room = !config_.is(pattern::pub) && !config_.is(pattern::router);
    // Before the next call on the socket, so that a peer which takes the last message and leaves does not seem to have missed it.
    if (!queue_.is_empty()) {
        if (connection_->has_event()) return hurry(), connection_->watched();
        queue_.note_releases();
    }
    if (connection_->is_ready(ZMQ_POLLIN | (waits_for_room_ && tells_of_room ? ZMQ_POLLOUT : 0))) hurry();
    if (waits_for_room_ && !tells_of_room) hurry(std::chrono::milliseconds(5));
    // Neither libzmq nor the kernel signals that a message has left.
    if (!queue_.is_empty()) hurry(std::chrono::milliseconds(has_moved_ ? 1 : 5));
    const bool has_event = !queue_.is_empty() && connection_->has_event();
    last_call_ = has_event ? socket_call::other : socket_call::harmless;
    if (has_event) hurry();
    return connection_->watched();
}

// Whether a message is confirmed only when it has left, so that the end discards none that counts as delivered. A running route does
// not do that among several workers, where one that stalls would hold up the others.
bool publisher::follows_messages() const noexcept {
    if (config_.is_answered() || config_.linger_ms || config_.on_full == when_full::drop) return false;
    return has_end_ || (has_durable_input_ && (config_.is(pattern::pub) || connection_->peers().count() <= 1));
}

bool publisher::awaits_subscribers() {
    if (subscriber_count() >= config_.wait_for_subscribers.value_or(0)) return false;
    if (!std::exchange(has_told_of_waiting_, true))
        host().info("waiting for a subscriber; to discard the messages meanwhile, set wait_for_subscribers: 0");
    return true;
}

// Returns the size of the frames.
std::size_t publisher::write(broker::ticket number, sdk::message_view message) {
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
    return bytes;
}

socket::outcome publisher::send_message(broker::ticket number, sdk::message_view message) {
    const std::size_t bytes = write(number, message);
    watched_frame* const last = follows_messages() ? &queue_.add(number, bytes) : nullptr;
    const socket::outcome result = connection_->data().send(writer_.all(), message.raw().payload, last);
    if (result == socket::outcome::sent) count_left_out(config_.format, message, left_out_);
    last_call_ = result == socket::outcome::sent && last != nullptr ? socket_call::send : socket_call::other;
    if (result != socket::outcome::sent) {
        if (last != nullptr) queue_.remove_last();
    } else if (last != nullptr) {
        has_moved_ = true;
    } else if (config_.is_answered()) {
        unanswered_.push_back(number);
    } else {
        has_confirmed_queued_ = true;
        confirmed(number);
    }
    return result;
}

bool publisher::publish(broker::ticket number, sdk::message_view message) {
    if (awaits_subscribers()) return false;
    if (config_.is(pattern::pub) && subscriber_count() == 0) return ++unheard_, confirmed(number, MQB_DISCARDED), true;
    if (connection_->peers().awaits_peer() && follows_messages()) return false;
    switch (send_message(number, message)) {
        case socket::outcome::sent: break;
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
    if (unheard_ != 0 && !config_.wait_for_subscribers) host().count("messages_lost", unheard_);
    if (unheard_ != 0) host().count("sent_without_subscriber", std::exchange(unheard_, 0));
}

// libzmq drops the queue of a lost peer, and does not tell which messages were in it. Ending the connection returns them all to the route.
// The events are read last, so that they show any loss that has released a frame or emptied the kernel's queue.
peer_changes publisher::confirm_sent() {
    const peer_sockets& peers = connection_->peers();
    // A socket that has begun to drop the queue of its only peer accepts no further frame for it.
    const bool was_writing = last_call_ == socket_call::send && peers.count() == 1 && queue_.has_written_newest();
    const bool has_new_releases = queue_.note_releases();
    const std::size_t unsent = queue_.is_empty() ? 0 : peers.unsent_bytes(), peer_count = peers.count();
    const peer_changes changes = connection_->serve();
    const bool has_other_subscribers = config_.is(pattern::pub) && peers.count() != 0;
    if (changes.lost != 0 && !has_other_subscribers) {
        const bool may_have_dropped = has_new_releases && last_call_ != socket_call::harmless && !(was_writing && changes.joined == 0);
        if (!queue_.is_empty() && (may_have_dropped || queue_.has_queued() || changes.has_stranded_bytes))
            throw sdk::disconnected("a peer disconnected before it had taken its messages");
    }
    if (changes.joined != 0) return changes;  // `unsent` lacks the new connection
    const std::vector<broker::ticket> sent = queue_.take_sent(peers.count() == 0 ? 0 : unsent, peer_count);
    for (const broker::ticket number : sent) confirmed(number);
    has_moved_ = !sent.empty();
    // Beside other peers, nothing shows when the socket stops giving messages to the lost one.
    if (changes.lost != 0 && peers.count() != 0 && has_end_ && !has_other_subscribers && follows_messages())
        throw sdk::disconnected("one of several peers disconnected");
    return changes;
}

void publisher::serve() {
    constexpr int most_at_once = 4096;
    waits_for_room_ = false;
    const peer_changes changes = confirm_sent();
    const bool has_lost_peer = changes.lost != 0;
    last_call_ = socket_call::other;
    if (changes.joined != 0) (void)connection_->is_ready(0);  // the socket then knows of the earlier losses too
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
