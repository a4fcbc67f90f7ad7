// The input: one call, whose responses become messages.
#include "dynamic/endpoints.hpp"
#include "dynamic/method_probe.hpp"
#include "types/json_nulls.hpp"
#include "types/type.hpp"

#include <mqb/sdk/batch_pool.hpp>

#include <deque>

namespace mqb::grpc::dynamic {

namespace {

// Phases:
// - idle: the next receive starts a call.
// - calling: responses are queued, and a full queue pauses the call. A unary response waits for its status.
// - failed: a receive reports the failure once the queue is empty, which leads to idle.
// - ended: receives return END once the queue is empty.
// A lost connection is reported as RETRY, because after DISCONNECTED a stopping host would wait for the server.
// Threads: the public functions post to the loop, which owns the state.
class method_input final : public input {
public:
    method_input(sdk::host_ref host, config settings)
        : host_(host), settings_(std::move(settings)), channel_(host, settings_, [this](net::clock::time_point now) { tick(now); }),
          method_(host, channel_, settings_) {}
    ~method_input() override {
        // The host accepts a count from the loop, but not from the thread that frees the endpoint.
        channel_.call([this] {
            if (!queue_.empty()) host_.count("messages_lost", static_cast<std::int64_t>(queue_.size()));
        });
        channel_.stop();
        if (!queue_.empty()) host_.warning("at least ", queue_.size(), " responses are lost, because the route ended before it read them");
    }

    sdk::status connect(sdk::connect_call& request) override { return channel_.connect(request); }

    sdk::status receive(sdk::receive_call& request) override {
        channel_.post([this, operation = request.later()]() mutable {
            receive_ = std::move(operation);
            if (phase_ == phase::idle) begin_call();
            serve();
        });
        return sdk::status::pending;
    }

    sdk::status control(sdk::control_call& request) override {
        if (request.name() == "permissions") return probe_.start(request, [this] { encode_request(); });
        if (request.name() != "input.stopping") return sdk::status::unsupported;
        channel_.post([this] { end_after_buffered_responses(phase::ended); });
        return sdk::status::done;
    }

    void cancel(std::uint64_t operation) override {
        channel_.cancel(operation);
        channel_.post([this, operation] {
            probe_.cancel(operation);
            if (receive_ && receive_.id() == operation) receive_.complete(sdk::status::cancelled);
        });
    }

    void free_batch(void* batch) override { sdk::batch_pool<>::recycle(batch); }

private:
    enum class phase { idle, calling, failed, ended };
    struct response {
        std::string payload, error;
        std::uint64_t index = 0;

        std::size_t bytes() const noexcept { return sizeof(response) + payload.size() + error.size(); }
    };
    static constexpr std::size_t max_queued_bytes = 1 << 20, max_queued_bytes_at_end = 64 << 20;

    void begin_call() {
        phase_ = phase::calling;
        method_.resolve([this] { start_call(); }, [this](const sdk::failure& error) { fail(error); });
    }

    std::string_view encode_request() {
        const bool has_request = !settings_.request.is(sdk::json_kind::null);
        return has_request ? method_.encode(settings_.request) : std::string_view();
    }

    void start_call() {
        const std::string_view request = encode_request();
        if (settings_.source_types) notation_ = method_->response_types();
        call_handlers handlers;
        handlers.on_message = [this](std::string_view bytes) { on_message(bytes); };
        handlers.on_close = [this](const call_status& status) { on_close(method_.checked(status, responses_)); };
        const auto timeout = method_->streams_responses() ? std::chrono::milliseconds(0) : settings_.request_timeout();
        call_ = channel_.start(method_->path(), timeout, std::move(handlers));
        call_->send(request);
        call_->close_send();
        responses_ = 0;
        started_ = net::clock::now();
        last_activity_ = started_;
    }

    void on_message(std::string_view bytes) {
        ++responses_;
        last_activity_ = net::clock::now();
        report_recovery();
        if (method_->streams_responses())
            enqueue(bytes);
        else
            unary_response_ = bytes;
    }

    void enqueue(std::string_view bytes) {
        try {
            queue_.push_back({method_.decode(bytes), {}, responses_ - 1});
        } catch (const sdk::failure& error) { queue_.push_back({std::string(bytes), error.what(), responses_ - 1}); }
        queued_bytes_ += queue_.back().bytes();
        if (is_full()) call_->pause();
        if (queue_.size() == 1) channel_.post([this] { serve(); });
    }

    void on_close(const call_status& status) {
        if (status.is_rejection() || status.code == status_code::out_of_range) return fail(sdk::rejected(status.text()));
        if (!status.is_ok()) return fail(sdk::retry_later(status.text()));
        if (!method_->streams_responses()) enqueue(unary_response_);
        end_call(phase::ended);
    }

    void tick(net::clock::time_point now) {
        probe_.tick(now);
        if (!call_) return;
        const auto has_passed = [now](net::clock::time_point start, std::optional<std::uint32_t> limit) {
            return limit && now - start >= std::chrono::milliseconds(*limit);
        };
        if (now - started_ > settings_.transport().connect_timeout + std::chrono::seconds(1)) report_recovery();
        if (has_passed(started_, settings_.overall_timeout_ms)) {
            failure_ = sdk::rejected("the call did not end within overall_timeout");
            return end_after_buffered_responses(phase::failed);
        }
        if (!receive_ || !method_->streams_responses() || !has_passed(last_activity_, settings_.idle_stream_timeout_ms)) return;
        if (receive_->drains()) return end_call(phase::ended);
        fail(sdk::retry_later("the server sent nothing within idle_stream_timeout"));
    }

    void report_recovery() {
        if (std::exchange(is_recovering_, false)) host_.connected();
    }

    void fail(const sdk::failure& cause) {
        failure_ = cause;
        if (cause.answer == sdk::status::retry && !std::exchange(is_recovering_, true)) host_.reconnecting(cause.what());
        end_call(phase::failed);
    }

    void end_after_buffered_responses(phase next) {
        is_ending_ = true;
        if (call_) call_->resume();
        channel_.post([this, next] {
            if (phase_ == phase::ended) return;
            if (is_full()) {
                host_.count("messages_lost", 1);  // their number is unknown
                host_.warn("responses that the server had already sent are lost, because the call ended with a full queue");
            }
            end_call(next);
        });
    }

    void end_call(phase next) {
        if (call_) call_->cancel();
        call_.reset();
        method_.forget();
        phase_ = next;
        serve();
    }

    bool is_full() const noexcept { return queued_bytes_ >= (is_ending_ ? max_queued_bytes_at_end : max_queued_bytes); }

    void serve() {
        if (!receive_) return;
        if (!queue_.empty()) return deliver();
        if (phase_ == phase::ended) return receive_.complete(sdk::status::end);
        if (phase_ != phase::failed) return;
        phase_ = phase::idle;
        receive_.complete(failure_.value());
    }

    void deliver() {
        auto batch = batches_.open();
        while (!queue_.empty() && batch->takes(*receive_, queue_.front().payload.size())) {
            const response& next = queue_.front();
            sdk::added_message message = next.error.empty() ? batch->add(next.payload) : batch->add_broken(next.payload, next.error);
            message.text("grpc.service", settings_.service_name.value());
            message.text("grpc.method", settings_.method_name.value());
            message.text("grpc.response_index", std::to_string(next.index));
            message.text("grpc.ack_guarantee", "none");
            std::string marked;
            if (!notation_.empty() && next.error.empty())
                message.text(types::metadata_key, types::with_all_nulls_marked(notation_, next.payload, marked));
            queued_bytes_ -= next.bytes();
            queue_.pop_front();
        }
        last_activity_ = net::clock::now();
        if (call_ && !is_full()) call_->resume();
        receive_.complete(batch.give(*receive_));
    }

    const sdk::host_ref host_;
    const config settings_;
    channel channel_;
    remote_method method_;
    method_probe probe_{channel_, method_};
    sdk::batch_pool<> batches_;
    sdk::operation<sdk::receive_call> receive_;
    call_ptr call_;
    std::deque<response> queue_;
    std::string unary_response_;
    std::string notation_;  // of the queued responses, which all belong to one call
    std::optional<sdk::failure> failure_;
    net::clock::time_point started_, last_activity_;
    std::size_t queued_bytes_ = 0;
    std::uint64_t responses_ = 0;  // of this call
    phase phase_ = phase::idle;
    bool is_ending_ = false, is_recovering_ = false;
};

}  // namespace

std::unique_ptr<input> make_input(const sdk::context& context, const config& settings) {
    return std::make_unique<method_input>(context.host(), settings);
}

}  // namespace mqb::grpc::dynamic
