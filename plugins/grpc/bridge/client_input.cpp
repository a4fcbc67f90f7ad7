// The input that subscribes to a topic of a Bridge server.
#include "bridge/endpoints.hpp"
#include "bridge/receive_queue.hpp"
#include "channel.hpp"
#include "support/connect_check.hpp"

#include <mqb/sdk/broker/guarantee.hpp>

namespace mqb::grpc::bridge {

namespace {

// Messages that have arrived stay queued when the stream ends, because the server may no longer have them. A settle completes when the
// server has responded to each of its acknowledgements. Each subscription follows a query for what the server keeps.
//
// Threads: the public functions hand their work to the loop, which owns the private state.
class client_input final : public input {
public:
    client_input(const sdk::context& context, const config& settings)
        : host_(context.host()), settings_(settings), consumer_(settings.group.value_or(sdk::broker::unique_name())),
          max_queued_bytes_(queue_limit(context, settings)), is_check_(support::is_connect_check(context)), guarantee_(context),
          queue_(host_), channel_(host_, settings, [this](net::clock::time_point now) { tick(now); }) {}
    ~client_input() override { channel_.stop(); }

    sdk::status connect(sdk::connect_call& request) override {
        return channel_.connect_with(request, [this] { query_server(); });
    }

    sdk::status control(sdk::control_call& request) override { return channel_.probe(request, acknowledge_path, query()); }

    sdk::status receive(sdk::receive_call& request) override {
        channel_.post([this, operation = request.later()]() mutable {
            queue_.receive(std::move(operation));
            if (stream_ && !is_full()) stream_->resume();
        });
        return sdk::status::pending;
    }

    sdk::status settle(sdk::settle_call& request) override {
        channel_.post([this, operation = request.later()]() mutable {
            const std::uint64_t id = operation.id();
            settlements_[id].operation = std::move(operation);
            advance(id);
        });
        return sdk::status::pending;
    }

    void free_batch(void* batch) override { queue::pool::recycle(batch); }

    void cancel(std::uint64_t operation) override {
        channel_.cancel(operation);
        channel_.post([this, operation] {
            queue_.cancel(operation);
            complete(operation, sdk::status::cancelled);
        });
    }

private:
    using queue = receive_queue<std::string>;  // with each id as the server wrote it
    struct settlement {
        sdk::operation<sdk::settle_call> operation;
        std::vector<call_ptr> calls;  // for the first entries
        std::size_t answered = 0;
    };

    // A server may discard what an anonymous subscriber does not take, so only a named one follows the route's budget.
    static std::uint64_t queue_limit(const sdk::context& context, const config& settings) {
        constexpr std::uint64_t max_bytes = 16U << 20;
        return settings.group ? std::clamp<std::uint64_t>(context.byte_budget() / 2, 64U << 10, max_bytes) : max_bytes;
    }

    bool is_full() const noexcept { return queue_.bytes() >= max_queued_bytes_; }

    std::string query() const { return acknowledgement{.consumer = consumer_, .topic = settings_.topic}.serialize(); }

    void query_server() {
        if (stream_) stream_->cancel();
        if (query_) query_->cancel();
        const auto response = std::make_shared<ack_response>();
        call_handlers handlers;
        handlers.on_message = [response](std::string_view bytes) {
            *response = ack_response::parse(bytes);
            response->error = {};  // it refers to the bytes
        };
        handlers.on_close = [this, response](const call_status& status) { on_query_closed(status, *response); };
        query_ = channel_.start(acknowledge_path, settings_.request_timeout(), std::move(handlers));
        query_->send(query());
        query_->close_send();
    }

    void on_query_closed(const call_status& status, const ack_response& response) try {
        if (status.is_ok() || is_query_unsupported(status)) {
            report_losses(response);
            if (!is_check_) subscribe();
        } else {
            queue_.set_failure("cannot subscribe: " + status.text());
        }
        channel_.end_handshake(sdk::status::done);
    } catch (const sdk::failure& error) { channel_.end_handshake(error.answer, error.what()); }

    static bool is_query_unsupported(const call_status& status) noexcept {
        const bool has_handler_failed = status.code == status_code::unknown || status.code == status_code::internal;
        return status.is_rejection() || (status.is_remote && has_handler_failed);
    }

    // Throws bad_config if the route requires more than the server offers.
    void report_losses(const ack_response& server) {
        if (settings_.group && !server.is_durable)
            guarantee_.weakened(
                "the server does not declare this subscription durable, so it may lose messages while this input is disconnected. "
                "Subscribe to a grpc output that lists this group in `subscribers`, or let the sender publish to an input with "
                "server_mode");
        const bool was_interrupted = stream_ != nullptr;
        if (server.is_discarded)
            sdk::broker::report_gap(host_, "the server discarded this subscriber's messages while it was disconnected");
        else if (was_interrupted && !server.is_durable && !server.resumes)
            sdk::broker::report_gap(host_, "the subscription was interrupted, and the server may have discarded messages in the meantime");
    }

    void subscribe() {
        queue_.set_failure(std::nullopt);
        last_activity_ = net::clock::now();
        call_handlers handlers;
        handlers.on_message = [this](std::string_view bytes) {
            if (queue_.push(bytes, std::string(bridge_message::parse(bytes).id))) channel_.post([this] { queue_.flush(); });
            if (is_full()) stream_->pause();
            last_activity_ = net::clock::now();
        };
        handlers.on_close = [this](const call_status& status) {
            if (!status.is_ok())
                return queue_.set_failure("the subscription has ended: " + status.text(), status.message == topic_ended_text);
            queue_.set_failure("the server has ended the subscription; mq-bridge does that after discarding messages of a slow subscriber");
        };
        stream_ = channel_.start(subscribe_path, std::chrono::milliseconds(settings_.overall_timeout_ms.value_or(0)), std::move(handlers));
        stream_->send(subscribe_request{settings_.topic, consumer_}.serialize());
        stream_->close_send();
    }

    void tick(net::clock::time_point now) {
        queue_.tick();
        if (!settings_.idle_stream_timeout_ms || !stream_ || !stream_->is_open()) return;
        if (queue_.size() > 0) last_activity_ = now;
        if (now - last_activity_ < std::chrono::milliseconds(settings_.idle_stream_timeout_ms.value())) return;
        stream_->cancel();
        queue_.set_failure("the subscription was silent for idle_stream_timeout");
    }

    void advance(std::uint64_t id) {
        constexpr std::size_t max_open_calls = 64;
        settlement& state = settlements_.at(id);
        queue_.defer_end();  // the server may send more only after an acknowledgement
        if (state.answered == state.operation->size()) return complete(id, sdk::status::done);
        const std::vector<std::string>& message_ids = queue::pool::of(*state.operation)->extra;
        while (state.calls.size() < state.operation->size() && state.calls.size() - state.answered < max_open_calls) {
            const sdk::settle_entry entry = (*state.operation)[static_cast<std::uint32_t>(state.calls.size())];
            state.calls.push_back(acknowledge(id, entry, message_ids[entry.index()]));
        }
    }

    call_ptr acknowledge(std::uint64_t id, sdk::settle_entry entry, std::string_view message_id) {
        call_handlers handlers;
        handlers.on_message = [this, entry](std::string_view bytes) { record(entry, ack_response::parse(bytes)); };
        handlers.on_close = [this, id](const call_status& status) {
            if (!status.is_ok()) return complete(id, sdk::status::disconnected, "Acknowledge failed: " + status.text());
            ++settlements_.at(id).answered;
            advance(id);
        };
        call_ptr request = channel_.start(acknowledge_path, settings_.request_timeout(), std::move(handlers));
        request->send(acknowledgement{.id = message_id, .consumer = consumer_, .topic = settings_.topic}.serialize());
        request->close_send();
        return request;
    }

    void record(sdk::settle_entry entry, const ack_response& response) {
        if (response.is_success) return entry.ok();
        entry.gone();
        host_.count("acknowledgements_refused", 1);
        if (std::exchange(has_warned_, true)) return;
        host_.warn(sdk::join("the server refused an acknowledgement (", printable(response.error),
                             "). Unless the message was a duplicate, the server has discarded unacknowledged messages, as mq-bridge does "
                             "above 1024; further refusals are only counted"));
    }

    void complete(std::uint64_t id, sdk::status status, std::string_view reason = {}) {
        auto node = settlements_.extract(id);
        if (!node) return;
        for (const call_ptr& request : node.mapped().calls) request->cancel();
        node.mapped().operation.complete(status, reason);
    }

    const sdk::host_ref host_;
    const config settings_;
    const std::string consumer_;
    const std::uint64_t max_queued_bytes_;
    const bool is_check_;  // its subscription would replace that of a running route
    sdk::broker::guarantee guarantee_;
    queue queue_;
    channel channel_;
    call_ptr query_, stream_;
    std::map<std::uint64_t, settlement> settlements_;  // by operation
    net::clock::time_point last_activity_;
    bool has_warned_ = false;
};

}  // namespace

std::unique_ptr<input> make_client_input(const sdk::context& context, const config& settings) {
    return std::make_unique<client_input>(context, settings);
}

// A server redelivers by the subscriber's name, and mq-bridge only at the next subscription, so NACK is not offered.
sdk::promises client_input_promises(const config& settings) {
    if (!settings.group) return sdk::promises().takes(MQB_ACK);
    return sdk::promises().acknowledges(sdk::settles::message).keeps_position().stable_identity();
}

}  // namespace mqb::grpc::bridge
