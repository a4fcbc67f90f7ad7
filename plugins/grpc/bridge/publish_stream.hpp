// The server's side of one Publish or PublishBatch call.
#pragma once

#include "bridge/topic.hpp"

#include <mqb/sdk/message_id.hpp>

#include <deque>

namespace mqb::grpc::bridge {

class publish_stream;

// A published message. Only its first response counts. Until that, `stream` is set and `target` is alive.
struct publication {
    publish_stream* stream = nullptr;
    topic* target = nullptr;
    std::string id, response;
    std::size_t size = 0;
    std::chrono::steady_clock::time_point deadline;
    std::string_view reason_at_deadline = "the route did not deliver the message within request_timeout";
    std::optional<sdk::message_id> route_id;  // while the route has the message

    bool is_answered() const noexcept { return stream == nullptr; }
    void respond(const publish_response& result);
    void refuse(std::string_view reason) { respond({.ack = acknowledgement{.id = id, .reason = reason, .is_positive = false}}); }
};

// Responses are sent in the order of the requests, so a client can also match those with equal or empty ids. Reading pauses while too
// many are outstanding or unread. The call ends after the client's last message has its response.
//
// Threads: that of the listener's loop.
class publish_stream {
public:
    // `on_end` must destroy the stream later, and not inside the call.
    publish_stream(call_ptr stream, std::function<void()> on_end) : call_(std::move(stream)), on_end_(std::move(on_end)) {}

    // `target` is null if the topic is unknown.
    void add(topic* target, const bridge_message& message, std::string_view bytes);
    // Takes no more messages, and ends the call with this status after the outstanding responses.
    void end_input(call_status status);
    bool takes_messages() const noexcept { return !final_status_; }
    // The call has ended early.
    void abort();
    void on_topic_removed(const topic& target);
    // Sends the responses that are due.
    void advance();
    void tick(std::chrono::steady_clock::time_point now);

private:
    // Without `reason`, each NACK has its reason_at_deadline.
    template <class Predicate>
    void abandon_if(std::optional<std::string_view> reason, Predicate is_abandoned);

    const call_ptr call_;
    std::function<void()> on_end_;
    std::deque<std::shared_ptr<publication>> pending_;
    std::size_t pending_bytes_ = 0;
    const topic* last_target_ = nullptr;
    std::optional<call_status> final_status_;
};

}  // namespace mqb::grpc::bridge
