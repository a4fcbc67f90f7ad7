// The input that receives what clients publish to its topic, and copies it to the topic's subscribers.
#include "bridge/endpoints.hpp"
#include "bridge/listener.hpp"
#include "bridge/receive_queue.hpp"

namespace mqb::grpc::bridge {

namespace {

// A publisher gets ACK or a reply only when the route has settled its message. A message whose publisher has left, or has got a NACK, is
// removed unless the route has already received it.
//
// Threads: the functions of `input` hand their work to the loop, which owns the private state.
class server_input final : public input, public topic {
public:
    server_input(sdk::host_ref log, const config& settings)
        : topic(log, settings), max_reply_bytes_(settings.max_encoding_message_size.value_or(INT32_MAX)), writer_(log, name),
          queue_(log, [](const receipt& request, sdk::message_view message) { request->route_id = id_or_new(message); }),
          listener_(listener::shared(settings)) {}
    ~server_input() override { listener_->remove(*this); }

    sdk::status connect(sdk::connect_call& /*request*/) override {
        listener_->add(*this);
        return sdk::status::done;
    }

    sdk::status receive(sdk::receive_call& request) override {
        listener_->post([this, operation = request.later()]() mutable {
            remove_abandoned();
            queue_.receive(std::move(operation));
        });
        return sdk::status::pending;
    }

    sdk::status settle(sdk::settle_call& request) override {
        listener_->post([this, operation = request.later()]() mutable {
            std::vector<receipt>& receipts = queue::pool::of(*operation)->extra;
            for (const sdk::settle_entry entry : *operation) respond(*std::exchange(receipts[entry.index()], nullptr), entry);
            queue_.defer_end();
            operation->all_ok();
            operation.complete(sdk::status::done);
        });
        return sdk::status::pending;
    }

    void free_batch(void* batch) override {
        listener_->post([receipts = std::exchange(queue::pool::of(batch)->extra, {})] {
            for (const receipt& request : receipts)
                if (request) request->refuse("the route has stopped");
        });
        queue::pool::recycle(batch);
    }

    void cancel(std::uint64_t operation) override {
        listener_->post([this, operation] { queue_.cancel(operation); });
    }

private:
    using receipt = std::shared_ptr<publication>;
    using queue = receive_queue<receipt>;

    void publish(const receipt& request, std::string_view bytes) override {
        constexpr std::size_t max_queued_bytes = 64 << 20;
        if (queue_.bytes() >= max_queued_bytes) return request->refuse("too many messages wait for the route");
        if (subscribers.is_full()) return request->refuse("a subscriber of the topic has too many unacknowledged messages");
        if (!subscribers.empty()) copy_to_subscribers(std::string(bytes), request->id);
        if (!queue_.push(bytes, request)) return;
        listener_->post([this] {
            remove_abandoned();
            queue_.flush();
        });
    }

    void copy_to_subscribers(std::string bytes, std::string id) {
        if (id.empty()) {
            id = sdk::broker::unique_name();
            bridge_message::append_id(bytes, id);
        }
        subscribers.add(std::move(bytes), std::move(id));
        if (subscribers.is_backlogged() && !std::exchange(has_warned_of_backlog_, true))
            host.warning("publishers have to wait, because a subscriber has too many unacknowledged messages; this is reported once");
    }

    // The reason for a failure stays in the log and the dead letter, because it may describe internal systems.
    void respond(publication& request, const sdk::settle_entry& entry) {
        if (entry.disposition() == MQB_NACK) return refuse_after(request, entry.delay_ns());
        if (entry.reply() != nullptr) return reply(request, sdk::message_view(entry.reply()));
        const std::string_view reason = entry.reason() == "dead_lettered" ? "dead_lettered" : "";
        request.respond({.ack = acknowledgement{.id = request.id, .reason = reason}});
    }

    // A NACK cannot name a delay, so it is held back instead, until the deadline at most.
    void refuse_after(publication& request, std::uint64_t delay_ns) const {
        request.route_id.reset();
        request.reason_at_deadline = "the route could not deliver the message";
        if (delay_ns == 0) return request.refuse(request.reason_at_deadline);
        const std::chrono::milliseconds delay(static_cast<std::int64_t>(delay_ns / 1'000'000 + 1));
        request.deadline = std::min(request.deadline, net::clock::now() + std::min(delay, timeout));
    }

    void reply(publication& request, sdk::message_view message) {
        if (request.is_answered()) return host.count("replies_dropped", 1);
        const std::string_view bytes = writer_.write(message, request.id);
        if (bytes.size() <= max_reply_bytes_) return request.respond({.reply = bytes});
        host.count("replies_dropped", 1);
        request.refuse("the reply cannot be sent: " + oversize_reason(bytes.size(), max_reply_bytes_));
    }

    void on_abandoned(const publication& request) override {
        if (request.route_id) return host.sender_gone(sdk::uuid_text(request.route_id->data()));
        has_abandoned_ = true;
    }

    void remove_abandoned() {
        if (std::exchange(has_abandoned_, false)) queue_.remove_if([](const receipt& request) { return request->is_answered(); });
    }

    void on_tick(net::clock::time_point /*now*/) override {
        remove_abandoned();
        queue_.tick();
    }

    const std::uint64_t max_reply_bytes_;
    message_writer writer_;
    queue queue_;
    const std::shared_ptr<listener> listener_;
    bool has_abandoned_ = false, has_warned_of_backlog_ = false;
};

}  // namespace

std::unique_ptr<input> make_server_input(const sdk::context& context, const config& settings) {
    return std::make_unique<server_input>(context.host(), settings);
}

// The publisher is the source that redelivers. The protocol has no permanent failure, so REJECT is not offered.
sdk::promises server_input_promises() {
    return sdk::promises().acknowledges(sdk::settles::message).keeps_position().returns_failures().takes(MQB_REPLY);
}

}  // namespace mqb::grpc::bridge
