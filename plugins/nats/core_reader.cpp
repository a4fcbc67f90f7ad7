#include "core_reader.hpp"

namespace mqb::nats {

void core_reader::open() {
    open_connection();
    // As a member of the queue group, a check would take messages from the running route, and lose them.
    const std::string group = config_.resume && !is_connect_check_ ? "mq-bridge-" + config_.stream.value_or("core") : "";
    for (const std::string& subject : config_.subject.names()) connection_->subscribe(subject, group);
    quiet_.restart();
}

void core_reader::finish() {
    if (owner_.is_stopping()) connection_->round_trip();
}

pollfd core_reader::watched() { return backlog_.empty() ? connection_->watched() : pollfd{-1, 0, 0}; }

void core_reader::serve() {
    if (backlog_.empty()) {
        connection_->collect(backlog_);
        remove_reply_statuses();
        count_markers(std::erase_if(backlog_, is_only_marker));  // a stream can republish them
    }
    collect_reply_statuses();
    if (backlog_.empty()) connection_->check();  // a failure discards the backlog, which is not redelivered
    if (const std::int64_t dropped = connection_->take_dropped(); dropped > 0) {
        host_.count("messages_dropped", dropped);
        host_.count("messages_lost", dropped);
        host_.warning(dropped, " messages are lost: core NATS does not wait for a slow route");
    }
}

void core_reader::take(sdk::batch& to, std::vector<receipt>& receipts, const sdk::receive_call& call) {
    for (; !backlog_.empty() && to.takes(call, payload_of(backlog_.front()).size()); backlog_.pop_front()) {
        message& received = backlog_.front();
        read_head(received, [] { return std::nullopt; });
        if (const char* const reply_subject = natsMsg_GetReply(received.get())) arrival_.any(broker::keys::reply_to, reply_subject);
        add_origin(received);
        add_arrival(to, received).delivery_count(0);
        receipts.emplace_back();
    }
    if (to.size() != 0) quiet_.restart();
}

bool core_reader::is_drained() { return is_unsubscribed_ ? connection_->has_ended() : quiet_.is_due(5 * owner_.tick); }

}  // namespace mqb::nats
