// The output: a call for each message, or for each batch if the method takes a stream.
#include "dynamic/endpoints.hpp"
#include "dynamic/method_probe.hpp"
#include "types/message_types.hpp"

#include <deque>
#include <list>

namespace mqb::grpc::dynamic {

namespace {

// A server that is down, overloaded or misconfigured gives these to every call. The host searches for a message that causes one.
bool may_be_outage(status_code code) noexcept {
    return code == status_code::unavailable || code == status_code::deadline_exceeded || code == status_code::resource_exhausted ||
           code == status_code::unauthenticated || code == status_code::permission_denied || code == status_code::unimplemented;
}

// Invariants:
// - One send is open at a time. Each of its messages is in `waiting_`, is in an open call, or has its outcome.
// - The messages of an open call are marked uncertain, so the send can end at any moment.
// - Streaming calls run one at a time, in order.
// - A server that responds before a request stream has ended may have skipped messages. To reveal that, a stream that is longer than any
//   before it stays open for a moment. After an early response, each call has one message.
// Threads: the public functions post to the loop, which owns the state.
class method_output final : public output {
public:
    method_output(sdk::host_ref host, config settings, bool has_callers)
        : host_(host), settings_(std::move(settings)), has_callers_(has_callers),
          channel_(host, settings_, [this](net::clock::time_point now) { tick(now); }), method_(host, channel_, settings_) {
        if (method_.is_known()) check_method();
        if (settings_.idle_stream_timeout_ms) host.warning("idle_stream_timeout has no effect on an output with method_name");
    }
    ~method_output() override { channel_.stop(); }

    sdk::status connect(sdk::connect_call& request) override {
        return channel_.connect(request, [this] {
            method_.forget();
            longest_stream_ = 1;
        });
    }

    sdk::status send(sdk::send_call& request) override {
        if (request.flushes()) return sdk::status::done;
        channel_.post([this, operation = request.later()]() mutable {
            send_ = std::move(operation);
            started_ = net::clock::now();
            method_.resolve([this] { begin_send(); }, [this](const sdk::failure& error) { end_send(error.answer, error.what()); });
        });
        return sdk::status::pending;
    }

    sdk::status control(sdk::control_call& request) override {
        if (request.name() != "permissions") return sdk::status::unsupported;
        return probe_.start(request, [this] { check_method(); });
    }

    void cancel(std::uint64_t operation) override {
        channel_.cancel(operation);
        channel_.post([this, operation] {
            probe_.cancel(operation);
            if (!send_ || send_.id() != operation) return;
            if (!calls_.empty()) note_length(calls_.front());  // or a short timeout would cancel every attempt
            end_send(sdk::status::cancelled, {});
        });
    }

private:
    static constexpr std::size_t max_unary_calls = 64;

    struct index_range {
        std::uint32_t begin, end;
    };
    struct open_call {
        call_ptr stream;
        std::vector<std::uint32_t> indexes;
        std::string response;
        std::uint64_t responses = 0;
        std::optional<net::clock::time_point> held_until;  // while the end of the request is held back
        bool has_early_response = false;

        bool is_sending() const noexcept { return held_until || stream->queued_bytes() > 0; }
    };
    using call_position = std::list<open_call>::iterator;

    void check_method() const {
        if (method_->streams_responses())
            throw sdk::bad_config("method_name: ", method_->path(),
                                  " streams its responses, which an output cannot take as a confirmation; use it as an input");
    }

    void begin_send() {
        if (!send_) return;
        check_method();
        const std::uint32_t step = method_->streams_requests() && !responds_early_ ? send_->size() : 1;
        for (std::uint32_t index = 0; index < send_->size(); index += step) waiting_.push_back({index, index + step});
        advance();
    }

    void advance() {
        const std::size_t max_calls = method_->streams_requests() ? 1 : max_unary_calls;
        while (!waiting_.empty() && calls_.size() < max_calls) {
            call_with(waiting_.front());
            waiting_.pop_front();
        }
        if (!calls_.empty()) return;
        const std::string outage = outage_;
        end_send(outage.empty() ? sdk::status::done : sdk::status::disconnected, outage);
    }

    void call_with(index_range range) {
        open_call* current = nullptr;
        for (std::uint32_t index = range.begin; index < range.end; ++index) {
            if (send_->outcome(index).result == MQB_REFUSED) continue;
            try {
                const sdk::message_view message = (*send_)[index];
                const std::string_view request = method_.encode(message.text(), types::notation_in(message.metadata()));
                if (!current) current = &start_call();
                current->stream->send(request);
                current->indexes.push_back(index);
                send_->uncertain(index);
            } catch (const sdk::failure& error) { send_->refused(index, error.what()); }
        }
        if (current) end_request(*current);
    }

    void end_request(open_call& current) const {
        using std::chrono::milliseconds;
        const milliseconds time_limit =
            std::min(settings_.request_timeout(), milliseconds(settings_.overall_timeout_ms.value_or(UINT32_MAX)));
        if (current.indexes.size() <= longest_stream_ || time_limit < milliseconds(1000)) return current.stream->close_send();
        current.held_until = net::clock::now() + milliseconds(250);
    }

    void note_length(const open_call& ended) { longest_stream_ = std::max(longest_stream_, ended.indexes.size()); }

    open_call& start_call() {
        const auto position = calls_.emplace(calls_.end());
        call_handlers handlers;
        handlers.on_message = [position](std::string_view response) {
            position->response = response;
            ++position->responses;
            position->has_early_response = position->is_sending();
        };
        handlers.on_close = [this, position](const call_status& status) { on_close(position, status); };
        position->stream = channel_.start(method_->path(), settings_.request_timeout(), std::move(handlers));
        return *position;
    }

    void on_close(call_position position, const call_status& reported) try {
        const call_status status = method_.checked(reported, position->responses);
        if (status.is_ok() && position->has_early_response && method_->streams_requests())
            repeat_singly(position->indexes);
        else if (status.is_ok())
            confirm(*position);
        else if (status.is_rejection() || status.code == status_code::out_of_range)  // or the response was too large
            reject(position->indexes, status);
        else if (may_be_outage(status.code) && !has_callers_)
            report_outage(position->indexes, status);
        else if (status.is_remote && status.code != status_code::deadline_exceeded && position->indexes.size() > 1)
            halve(position->indexes);  // so that only the message that fails uses an attempt
        else
            defer(position->indexes, status);
        calls_.erase(position);
        advance();
    } catch (const std::exception& error) { end_send(sdk::status::retry, error.what()); }

    void repeat_singly(const std::vector<std::uint32_t>& indexes) {
        if (indexes.size() == 1) return defer(indexes, {status_code::internal, "the server responded before it had received the request"});
        if (!std::exchange(responds_early_, true))
            host_.warn(
                "the server responded before the end of a request stream, so it may have skipped messages. They are sent again, and each "
                "call now has one message; to avoid that, set batch_size to what the method accepts");
        waiting_.clear();
        for (std::uint32_t index = indexes.front(); index < send_->size(); ++index) waiting_.push_back({index, index + 1});
    }

    void confirm(const open_call& ended) {
        note_length(ended);
        if (ended.indexes.size() > 1 && !std::exchange(has_explained_ok_, true))
            host_.info(method_->path(),
                       " takes a stream, and its OK is taken to confirm every message of the call; set batch_size: 1 if the server may "
                       "respond OK without reading them all");
        for (const std::uint32_t index : ended.indexes) send_->done(index);
        if (!send_->raw().answer || settings_.ignore_response) return;
        const std::uint32_t first = ended.indexes.front();
        try {
            mqb_message reply;
            mqb_message_copy(&send_->raw().messages, first, &reply);
            reply.payload = sdk::borrowed(method_.decode(ended.response));
            reply.metadata = {};
            send_->answer(first, reply);
        } catch (const sdk::failure& error) { send_->refused(first, sdk::join("the server accepted the request; ", error.what())); }
    }

    void reject(const std::vector<std::uint32_t>& indexes, const call_status& status) {
        if (indexes.size() == 1) return send_->refused(indexes.front(), status.text());
        halve(indexes);
    }

    void halve(const std::vector<std::uint32_t>& indexes) {
        for (const std::uint32_t index : indexes) send_->unsent(index);
        host_.count("possible_duplicates", std::ssize(indexes));
        if (!std::exchange(has_explained_halving_, true))
            host_.info(
                "a rejected stream is sent again in halves, and its messages are counted as possible_duplicates; set batch_size: 1 "
                "if the server keeps a part of a failed call");
        const std::uint32_t middle = indexes[indexes.size() / 2];
        waiting_.push_front({middle, indexes.back() + 1});
        waiting_.push_front({indexes.front(), middle});
    }

    void report_outage(const std::vector<std::uint32_t>& indexes, const call_status& status) {
        if (!may_have_arrived(indexes, status)) send_->unsent(indexes.front());
        outage_ = status.text();
        waiting_.clear();
    }

    static bool may_have_arrived(const std::vector<std::uint32_t>& indexes, const call_status& status) noexcept {
        return !status.is_remote || status.code == status_code::deadline_exceeded || indexes.size() > 1;
    }

    void defer(const std::vector<std::uint32_t>& indexes, const call_status& status) {
        const std::string text = status.text();
        const bool is_uncertain = may_have_arrived(indexes, status);
        for (const std::uint32_t index : indexes) {
            if (is_uncertain)
                send_->uncertain(index, text);
            else
                send_->again(index, text);
        }
        if (!status.is_remote && status.code == status_code::unavailable) outage_ = status.message;
        if (is_uncertain || method_->streams_requests()) waiting_.clear();
    }

    void tick(net::clock::time_point now) {
        probe_.tick(now);
        for (open_call& current : calls_) {
            if (now < current.held_until.value_or(net::clock::time_point::max())) continue;
            current.held_until.reset();
            current.stream->close_send();
        }
        const auto& limit = settings_.overall_timeout_ms;
        if (send_ && limit && now - started_ >= std::chrono::milliseconds(*limit))
            end_send(sdk::status::retry, "the batch was not sent within overall_timeout");
    }

    void end_send(sdk::status result, std::string_view text) {
        for (const open_call& abandoned : calls_)
            if (abandoned.stream) abandoned.stream->cancel();
        calls_.clear();
        waiting_.clear();
        outage_.clear();
        if (send_) send_.complete(result, text);
    }

    const sdk::host_ref host_;
    const config settings_;
    const bool has_callers_;  // a sender waits for each message, and is told of its failure
    channel channel_;
    remote_method method_;
    method_probe probe_{channel_, method_};
    sdk::operation<sdk::send_call> send_;
    net::clock::time_point started_;
    std::deque<index_range> waiting_;
    std::list<open_call> calls_;
    std::string outage_;              // why the connection was lost during this send
    std::size_t longest_stream_ = 1;  // in messages
    bool responds_early_ = false;
    bool has_explained_ok_ = false, has_explained_halving_ = false;
};

}  // namespace

std::unique_ptr<output> make_output(const sdk::context& context, const config& settings) {
    return std::make_unique<method_output>(context.host(), settings, context.input_promises(MQB_RETURNS_FAILURES));
}

}  // namespace mqb::grpc::dynamic
