#include "consumer.hpp"

#include "net/headers.hpp"

namespace mqb::websocket {

consumer::consumer(const sdk::context& made, const config& with)
    : sdk::consumer(made), hub(made.host(), with, with.mode == "listen"), queue_([this] {
          if (has_paused_.exchange(false)) loop_.post([this] { resume_paused(); });
      }) {}

// The protocol has no acknowledgements, so acknowledges() is not declared. A client is not drained at a stop, because the host would
// wait for a server that is down.
sdk::promises consumer::promise(const config& with) {
    sdk::promises all;
    all.takes(MQB_ACK).takes(MQB_REPLY).takes(MQB_REPLY_MORE);
    return with.mode == "listen" ? all.emptied_at_stop() : all;
}

void consumer::settle(sdk::settle_call& call) {
    const std::vector<std::uint64_t>& connections = queue::pool::of(call)->extra;
    std::vector<std::pair<std::uint64_t, frame>> replies;
    for (const sdk::settle_entry entry : call)
        if (entry.reply() != nullptr) replies.emplace_back(connections[entry.index()], frame::of(sdk::message_view(entry.reply())));
    if (!replies.empty())
        loop_.post([this, replies = std::move(replies)]() mutable {
            for (auto& [id, reply] : replies) {
                if (channel* const to = find(id))
                    to->send(std::move(reply));
                else
                    ++dropped_replies_;
            }
        });
    call.all_ok();
}

sdk::status consumer::control(sdk::control_call& call) {
    if (call.name() != "input.stopping") return sdk::status::unsupported;
    loop_.post([this] {
        is_stopping_ = true;
        stop_accepting();
        queue_.set_exhausted(true);
    });
    return sdk::status::done;
}

void consumer::cancel(std::uint64_t operation) {
    queue_.cancel(operation);
    cancel_connect(operation);
}

void consumer::on_joined(channel& one, const handshake& request) {
    sender& from = senders_[one.id];
    const remote_url remote = is_server_ ? remote_url{} : settings_.remote();
    net::add_value(from.metadata, "ws_path", is_server_ ? request.path : remote.target.substr(0, remote.target.find('?')));
    from.metadata.text("ws_peer_addr", is_server_ ? request.peer : remote.authority);
    for (const sdk::metadata_entry header : request.headers.view()) {
        if (net::equals_ignoring_case(header.key(), settings_.message_id_header)) from.first_id = header.value();
        if (!net::is_credential_header(header.key())) net::add_value(from.metadata, sdk::join("ws_header.", header.key()), header.value());
    }
    had_message_ = true;
}

void consumer::on_left(channel& one, std::string_view why) {
    senders_.erase(one.id);
    if (is_server_)
        log_.debug("a connection has ended: ", why);
    else if (!is_stopping_ && !is_stopped())
        queue_.fail(sdk::disconnected(why));
}

// A drain ends after a second without messages.
void consumer::on_tick(net::clock::time_point now) {
    if (dropped_replies_ != 0) log_.count("replies_dropped", std::exchange(dropped_replies_, 0));
    if (std::exchange(had_message_, false) || !paused_.empty()) last_message_ = now;
    if (!is_stopping_) queue_.set_exhausted(now - last_message_ >= std::chrono::seconds(1));
}

void consumer::on_message(channel& of, frame message) {
    if (is_stopping_) {
        if (!is_stopped() && !std::exchange(has_warned_of_stop_, true)) log_.warn("messages that arrive after the stop has begun are lost");
        return of.pause();
    }
    sender& from = senders_.at(of.id);
    net::incoming one{std::move(message.payload), {}, std::nullopt};
    one.metadata.reserve(from.metadata.buffer().size + 32);
    one.metadata.text("ws_message_type", message.is_text ? "text" : "binary").append(from.metadata.view());
    if (!from.first_id.empty()) one.id = sdk::id_from_text(from.count == 0 ? from.first_id : sdk::join(from.first_id, ':', from.count));
    ++from.count;
    had_message_ = true;
    if (queue_.push(std::move(one), of.id)) loop_.post([this] { queue_.flush(); });
    if (is_full()) pause(of);
}

// The queue is examined again, because the route may have emptied it before the flag was set.
void consumer::pause(channel& one) {
    one.pause();
    paused_.push_back(one.id);
    has_paused_ = true;
    if (!is_full()) loop_.post([this] { resume_paused(); });
}

void consumer::resume_paused() {
    has_paused_ = true;
    if (is_full()) return;
    has_paused_ = false;
    for (const std::uint64_t id : std::exchange(paused_, {}))
        if (channel* const one = find(id)) one->resume();
}

bool consumer::is_full() const noexcept { return queue_.size() >= settings_.routed_queue_capacity || queue_.bytes() >= (64U << 20); }

}  // namespace mqb::websocket
