#include "sender.hpp"

namespace mqb::amqp1 {

std::string send_outcome::reason() const {
    if (state == PN_REJECTED) return "the server rejected the message: " + (error.name.empty() ? "is the queue full?" : error.text());
    if (state == PN_RELEASED || state == PN_MODIFIED) return "the server released the message, because no queue took it";
    return "the server settled the message without accepting it";
}

bool sender::has_room() {
    constexpr std::size_t max_unwritten = 64 << 10;
    constexpr std::size_t max_in_flight = 4096;
    if (has_ended()) return false;
    if (pn_link_credit(raw()) <= 0) {
        if (!starved_since_) starved_since_ = broker::clock::now();
        return false;
    }
    starved_since_.reset();
    const auto is_backed_up = [this] { return is_streaming() || pn_session_outgoing_bytes(pn_link_session(raw())) >= max_unwritten; };
    if (is_backed_up() || connection_.is_congested()) connection_.write();
    return !is_backed_up() && !connection_.is_congested() && in_flight_.size() < max_in_flight;
}

void sender::send(std::uint64_t ticket, std::string_view message) {
    const std::uint64_t limit = pn_link_remote_max_message_size(raw());
    if (limit != 0 && message.size() > limit)
        throw sdk::rejected("the message has ", message.size(), " bytes, but ", broker::quoted(address()), " accepts at most ", limit);
    if (pn_delivery(raw(), pn_dtag(reinterpret_cast<const char*>(&ticket), sizeof ticket)) == nullptr) throw std::bad_alloc();
    if (pn_link_snd_settle_mode(raw()) != PN_SND_SETTLED) in_flight_.insert(in_flight_.end(), ticket);
    if (message.size() <= chunk_size) {
        pn_link_send(raw(), message.data(), message.size());
        finish_transfer();
        return;
    }
    stream_ = message;
    streamed_ = 0;
    connection_.streaming_senders().push_back(this);
}

std::optional<send_outcome> sender::take_outcome() {
    if (outcomes_.empty()) return {};
    send_outcome outcome = std::move(outcomes_.front());
    outcomes_.pop_front();
    return outcome;
}

bool sender::feed() {
    if (has_ended() || pn_delivery_pending(pn_link_current(raw())) != 0) return false;
    const std::string_view chunk = std::string_view(stream_).substr(streamed_, chunk_size);
    pn_link_send(raw(), chunk.data(), chunk.size());
    streamed_ += chunk.size();
    if (streamed_ == stream_.size()) {
        std::string().swap(stream_);
        finish_transfer();
    }
    return true;
}

void sender::finish_transfer() {
    pn_delivery_t* const delivery = pn_link_current(raw());
    pn_link_advance(raw());
    if (pn_link_snd_settle_mode(raw()) == PN_SND_SETTLED)
        pn_delivery_settle(delivery);
    else
        on_delivery(delivery);  // a server can reject a message before it has all of it
}

void sender::on_delivery(pn_delivery_t* delivery) {
    const std::uint64_t state = pn_delivery_remote_state(delivery);
    const bool is_final = pn_delivery_settled(delivery) || (state >= PN_ACCEPTED && state <= PN_MODIFIED);
    if (!is_final || delivery == pn_link_current(raw())) return;
    std::uint64_t ticket = 0;
    view_of(pn_delivery_tag(delivery)).copy(reinterpret_cast<char*>(&ticket), sizeof ticket);
    if (in_flight_.erase(ticket) == 0) return;
    outcomes_.push_back({ticket, state, error_condition::of(pn_disposition_condition(pn_delivery_remote(delivery)))});
    pn_delivery_settle(delivery);
}

}  // namespace mqb::amqp1
