// The output that publishes to a topic of a Bridge server.
#include "bridge/endpoints.hpp"
#include "bridge/mapping.hpp"
#include "channel.hpp"

namespace mqb::grpc::bridge {

namespace {

// NOT_FOUND and FAILED_PRECONDITION concern the topic, which may appear later.
bool rejects_message(const call_status& status) noexcept {
    return status.is_rejection() && status.code != status_code::not_found && status.code != status_code::failed_precondition;
}

// True if one message of a call may have caused this end, so that the others could succeed without it.
bool may_concern_one_message(const call_status& status) noexcept {
    const bool is_handler_error = status.is_remote && (status.code == status_code::unknown || status.code == status_code::internal);
    return status.is_ok() || rejects_message(status) || is_handler_error;
}

// A send is a series of calls, usually one PublishBatch. Responses are matched by id, so the ids of one call are distinct. A message is
// uncertain from when it is written until its response. If a stream leaves messages without a response, they are repeated one by one with
// Publish, whose status then belongs to one message: mq-bridge ends a stream with OK at a message that is too large.
//
// Threads: the public functions hand their work to the loop, which owns the private state.
class client_output final : public output {
public:
    client_output(sdk::host_ref host, const config& settings)
        : settings_(settings), reader_(host), writer_(host, settings.topic), channel_(host, settings, [](net::clock::time_point) {}) {}
    ~client_output() override { channel_.stop(); }

    sdk::status connect(sdk::connect_call& request) override { return channel_.connect(request); }
    sdk::status control(sdk::control_call& request) override { return channel_.probe(request, publish_batch_path, std::nullopt); }

    sdk::status send(sdk::send_call& request) override {
        if (request.flushes()) return sdk::status::done;
        channel_.post([this, operation = request.later()]() mutable {
            transfer& state = transfers_[operation.id()];
            state.operation = std::move(operation);
            start_call(state);
        });
        return sdk::status::pending;
    }

    void cancel(std::uint64_t operation) override {
        channel_.cancel(operation);
        channel_.post([this, operation] { complete(operation, sdk::status::cancelled); });
    }

private:
    struct transfer {
        sdk::operation<sdk::send_call> operation;
        call_ptr stream;
        std::map<sdk::message_id, std::uint32_t> awaited;  // the messages of the call that have no response
        std::set<std::uint32_t> suspects;                  // to be sent alone
        std::string failure;                               // the last that the server has reported in the call
        std::uint32_t next = 0;                            // the first message that was never written
        bool is_unary = false;
    };

    void start_call(transfer& state) {
        state.is_unary = !state.suspects.empty();
        if (!state.is_unary && state.next == state.operation->size()) return complete(state.operation.id(), sdk::status::done);
        state.awaited.clear();
        state.failure.clear();
        call_handlers handlers;
        handlers.on_message = [this, &state](std::string_view bytes) { on_response(state, publish_response::parse(bytes)); };
        handlers.on_close = [this, &state](const call_status& status) { on_close(state, status); };
        std::chrono::milliseconds timeout = settings_.request_timeout();
        if (settings_.overall_timeout_ms) timeout = std::chrono::milliseconds(settings_.overall_timeout_ms.value());
        state.stream = channel_.start(state.is_unary ? publish_path : publish_batch_path, timeout, std::move(handlers));
        if (state.is_unary) {
            write(state, state.suspects.extract(state.suspects.begin()).value());
        } else {
            while (state.next < state.operation->size() && write(state, state.next)) ++state.next;
        }
        state.stream->close_send();
    }

    // False if the message has to wait for the next call.
    bool write(transfer& state, std::uint32_t index) {
        const sdk::message_view message = (*state.operation)[index];
        const sdk::message_id id = id_or_new(message);
        if (!state.awaited.try_emplace(id, index).second) return false;
        std::array<char, sdk::uuid_text_size> id_text;
        sdk::put_uuid(id_text.data(), id.data());
        const std::string_view bytes = writer_.write(message, {id_text.data(), id_text.size()});
        const std::uint64_t limit = settings_.max_encoding_message_size.value_or(INT32_MAX);
        if (bytes.size() > limit) {
            state.awaited.erase(id);
            state.operation->refused(index, oversize_reason(bytes.size(), limit));
        } else {
            state.operation->uncertain(index);
            state.stream->send(bytes);
        }
        return true;
    }

    void on_response(transfer& state, const publish_response& response) {
        if (response.error) state.failure = "the server reported an error: " + printable(*response.error);
        if (!response.reply && !response.ack) return;
        const bool is_refusal = response.ack && !response.ack->is_positive;
        if (is_refusal) state.failure = "the server responded with NACK: " + printable(response.ack->reason);
        const std::string_view id = response.ack ? response.ack->id : bridge_message::parse(response.reply.value()).id;
        const auto node = state.awaited.extract(sdk::id_from_text(id));
        if (!node) return;
        if (response.reply && !settings_.ignore_response) return reader_.answer(*state.operation, node.mapped(), *response.reply);
        if (is_refusal) return state.operation->again(node.mapped(), state.failure);
        state.operation->done(node.mapped());
    }

    void on_close(transfer& state, const call_status& status) {
        const bool lacks_batches = !state.is_unary && status.code == status_code::unimplemented;
        if (!state.awaited.empty() && !may_concern_one_message(status) && !lacks_batches)
            return complete(state.operation.id(), sdk::status::disconnected, status.text());
        for (const auto& [id, index] : state.awaited) {
            if (!state.failure.empty())
                state.operation->again(index, state.failure);
            else if (!state.is_unary)
                state.suspects.insert(index);
            else if (rejects_message(status))
                state.operation->refused(index, status.text());
            else
                state.operation->again(index, status.is_ok() ? "the server sent no response with the message's id" : status.text());
        }
        start_call(state);
    }

    void complete(std::uint64_t operation, sdk::status status, std::string_view reason = {}) {
        auto node = transfers_.extract(operation);
        if (!node) return;
        if (node.mapped().stream) node.mapped().stream->cancel();
        node.mapped().operation.complete(status, reason);
    }

    const config settings_;
    message_reader reader_;
    message_writer writer_;
    channel channel_;
    std::map<std::uint64_t, transfer> transfers_;  // by operation
};

}  // namespace

std::unique_ptr<output> make_client_output(const sdk::context& context, const config& settings) {
    return std::make_unique<client_output>(context.host(), settings);
}

// Order takes one message at a time, because mq-bridge spreads the messages of one stream over several queues.
sdk::promises client_output_promises() { return sdk::promises().concurrent().orders_on_request(); }

}  // namespace mqb::grpc::bridge
