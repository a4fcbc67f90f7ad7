#include "reader.hpp"

#include "support/owned_payload.hpp"

namespace mqb::nats {

void reader::open_connection() {
    connection_.emplace(config_, connector_).on_denied_reply = [this](const std::string& why) {
        if (!owner_.is_stopping()) host_.count("replies_dropped", 1);
        host_.warning("a reply is dropped: ", why);
    };
}

void reader::close() noexcept {
    try {
        if (connection_) finish();
    } catch (const std::exception& failed) { host_.warning("the last acknowledgements and replies may be lost: ", failed.what()); }
    backlog_.clear();
    is_unsubscribed_ = false;
    forget_connection();
    reply_watch_.reset();
    connection_.reset();
}

broker::clock::time_point reader::next_idle_turn() noexcept {
    constexpr std::chrono::seconds status_time{1};
    const bool expects_status = reply_watch_ && broker::clock::now() < replied_.due_at(status_time);  // which rings no bell
    if (expects_status || is_unsubscribed_) return {};
    return connection_->next_deadline();
}

void reader::count_markers(std::size_t count) const {
    if (count != 0) host_.count("markers_skipped", static_cast<std::int64_t>(count));
}

void reader::add_origin(const message& received) {
    if (!config_.source_metadata) return;
    arrival_.any("mqb.src.nats_subject", natsMsg_GetSubject(received.get()));
    arrival_.any(broker::keys::origin, natsMsg_GetSubject(received.get()));
}

sdk::added_message reader::add_arrival(sdk::batch& to, message& received, std::uint64_t sequence) {
    origins_.add(to, {.topic = natsMsg_GetSubject(received.get()), .position = sequence});
    return support::add_arrival(to, arrival_, payload_of(received), received, static_cast<std::size_t>(size_of(received)));
}

void reader::drop_unreceived_replies(std::size_t count) const {
    for (; count != 0; --count) owner_.drop_reply("the requester has gone: its inbox has no subscriber");
}

void reader::collect_reply_statuses() { drop_unreceived_replies(take_no_responders(reply_watch_)); }

void reader::remove_reply_statuses() {
    const auto is_status = [this](const message& received) { return natsMsg_GetSubject(received.get()) == status_subject_; };
    if (reply_watch_) drop_unreceived_replies(std::erase_if(backlog_, is_status));
}

void reader::reply(sdk::message_view request, sdk::message_view response) {
    const std::string subject = broker::reply_address(request);
    // Under $ the server takes orders, which a sender must not give in our name.
    if (!is_subject(subject, false) || subject.starts_with('$')) throw sdk::rejected("its reply_to is not a valid reply subject");
    // The reply subject only serves to learn that the requester has gone. Outside an inbox, a subscriber might take it for a request.
    const bool is_watched = config_.is_inbox(subject) && connection_->may_watch(status_subject_, 1);
    if (!connection_->watch_obstacle().empty() && !std::exchange(has_warned_of_watch_, true))
        host_.warning("a reply whose requester has gone is not counted: ", connection_->watch_obstacle());
    if (is_watched && !reply_watch_) reply_watch_ = connection_->watch(status_subject_);
    connection_->publish(write_message(response, subject, is_watched ? status_subject_.c_str() : nullptr, config_, left_out_, request));
    replied_.restart();
}

void reader::unsubscribe() {
    if (!std::exchange(is_unsubscribed_, true)) connection_->unsubscribe();
}

}  // namespace mqb::nats
