#include "client/url_source.hpp"

#include "client/event_position.hpp"
#include "client/session.hpp"
#include "header_reader.hpp"
#include "mapping.hpp"
#include "net/inbox.hpp"

namespace mqb::http {

namespace {

// Threads: the functions of `source` use only the queue and the position. The session's thread owns the rest.
class url_source final : public source, private authenticated_call {
public:
    url_source(const sdk::context& made, const config& with)
        : host_(made.host()), is_sse_(with.mode == input_mode::sse), drains_(made.drains()), interval_(with.interval_ms),
          position_(made, with), headers_(made.host(), with.keep_names), queue_([this] {
              if (is_paused_.exchange(false)) session_.post([this] { session_.resume(*this); });
          }),
          session_(made, with, [this](http_client::clock::time_point now) { tick(now); }) {
        request.method = net::upper_case(with.method.value_or("GET"));
        request.timeout = with.request_timeout();
        request.max_response_bytes = with.max_response_bytes;
        request.is_stream = is_sse_ || with.receive_streamable;
    }
    ~url_source() override {
        session_.close();
        store_trailing_id();
    }

    void connect() override {
        if (is_connected_) return;
        last_id_ = position_.load();
        session_.open();
        is_connected_ = true;
    }

    // The first request waits for the first receive, so that `check --connect` sends none.
    sdk::status receive(sdk::receive_call& call) override {
        if (!is_wanted_.exchange(true)) session_.post([this] { tick(http_client::clock::now()); });
        return queue_.receive(call);
    }

    void settle(sdk::settle_call& call) override {
        const auto& receipts = batches::of(call)->extra;
        const std::string* last = nullptr;
        std::uint64_t settled = last_settled_;
        for (const sdk::settle_entry entry : call) {
            const event_receipt& event = receipts[entry.index()];
            if (event.id) last = &*event.id;
            settled = event.number;
        }
        if (last != nullptr) position_.store(*last);
        last_settled_ = settled;
        call.all_ok();
    }

    void free_batch(void* batch) override { batches::recycle(batch); }
    sdk::status control(sdk::control_call& call) override {
        if (call.name() == sdk::checkpoint_control::name)
            return checkpoints_.start(call, std::bind_front(&event_position::handle, &position_));
        return call.name() == "permissions" ? session_.probe(call) : sdk::status::unsupported;
    }

    void cancel(std::uint64_t operation) override {
        queue_.cancel(operation);
        session_.cancel_probe(operation);
    }

private:
    struct event_receipt {
        std::uint64_t number;
        std::optional<std::string> id;  // to store when the event is settled
    };
    using queue = net::inbox<event_receipt>;
    using batches = queue::pool;

    // An id that came without data has no message to settle. It is stored once every event is settled, so settle() cannot interfere.
    void store_trailing_id() {
        if (!has_trailing_id_ || last_settled_ != last_queued_) return;
        has_trailing_id_ = false;
        try {
            position_.store(last_id_);
        } catch (const sdk::failure& error) { host_.warning(error.what()); }
    }

    void follow_last_id() {
        const std::optional<std::string>& id = splitter_->last_id();
        if (!is_sse_ || !id || *id == last_id_) return;
        last_id_ = *id;
        has_trailing_id_ = true;
    }

    void tick(http_client::clock::time_point now) {
        store_trailing_id();
        if (is_requesting_) {
            // An event stream has no end, so a drain stops after a quiet second.
            if (is_sse_ && splitter_) queue_.set_exhausted(!is_paused_ && now - last_item_ >= std::chrono::seconds(1));
        } else if (is_wanted_ && now >= next_request_ && queue_.size() == 0) {
            start_request();
        }
    }

    void start_request() {
        std::string name;
        request.url = configured_url(session_.current());
        request.headers.clear();
        for (const auto& [key, value] : session_.current().custom_headers) {
            net::assign_lower_case(name, key);
            request.headers.text(name, value);
        }
        if (is_sse_ && !request.headers.view().get("accept")) request.headers.text("accept", "text/event-stream");
        if (is_sse_) request.headers.text("cache-control", "no-cache");
        if (!last_id_.empty() && net::is_header_value(last_id_)) request.headers.text("last-event-id", last_id_);
        request.headers.append(validators_.view());
        splitter_.reset();
        has_examined_ = false;
        is_requesting_ = true;
        queue_.set_exhausted(false);
        session_.start(*this);
    }

    // Once for each response that has succeeded.
    void examine() {
        if (!response.is_success() || std::exchange(has_examined_, true)) return;
        const auto format = request.is_stream ? item_format_of(net::value_of(response.headers.view(), "content-type")) : std::nullopt;
        if (!format || (is_sse_ && format != item_format::sse)) return;
        splitter_.emplace(*format, request.max_response_bytes);
        sdk::message_id id;
        sdk::make_uuid(id.data());
        stream_metadata_ = stream_metadata(headers_.response_metadata(response, true).view(), sdk::uuid_text(id.data()), *format);
        item_count_ = 0;
        last_item_ = http_client::clock::now();
        report_success();
    }

    bool on_data(std::string_view data) override {
        constexpr std::size_t max_queued_bytes = 4 << 20;
        examine();
        if (!splitter_) {
            if (is_sse_ && response.is_success()) throw sdk::rejected("the response is not an event stream");
            response.body += response.is_success() ? data : data.substr(0, error_body_bytes - response.body.size());
            return true;
        }
        // The flag is set first, so that a receive between the two steps resumes the transfer.
        is_paused_ = true;
        if (queue_.bytes() > max_queued_bytes) return false;
        is_paused_ = false;
        restart_limits();
        splitter_->feed(data);
        queue_items();
        return true;
    }

    void queue_items() {
        bool is_awaited = false;
        while (std::optional<item> one = splitter_->next()) {
            follow_last_id();
            event_receipt event{++last_queued_, std::nullopt};
            if (std::exchange(has_trailing_id_, false)) event.id = last_id_;
            if (is_sse_ && last_id_.empty() && !std::exchange(has_warned_of_ids_, true))
                host_.warn("delivery is not at least once: the server sends events without an id, so the stream cannot be resumed");
            sdk::metadata_block metadata = item_metadata(stream_metadata_, item_count_++, *one);
            if (queue_.push({std::move(one->payload), std::move(metadata), std::nullopt}, std::move(event)) &&
                !std::exchange(is_awaited, true))
                session_.post([this] { queue_.flush(); });
            last_item_ = http_client::clock::now();
        }
        follow_last_id();
        if (const auto retry = splitter_->retry_ms(); retry && is_sse_) interval_ = std::chrono::milliseconds(std::min(*retry, 3'600'000U));
    }

    void on_result() override {
        is_requesting_ = false;
        if (session_.was_refused_with_old_secrets(*this)) return start_request();
        examine();
        next_request_ = http_client::clock::now() + std::max<std::chrono::milliseconds>(interval_, response.retry_after);
        try {
            take_result();
        } catch (const sdk::failure& error) { return report_failure(error); }
        report_success();
        queue_.flush();
        queue_.set_exhausted(true);
        if (drains_) next_request_ = http_client::clock::time_point::max();
        if (is_sse_ && response.status == 204 && !session_.settings().reconnect_after_204) end_input();
    }

    void end_input() {
        next_request_ = http_client::clock::time_point::max();
        if (drains_) return;
        host_.warning("the server has ended the event stream with status 204; set reconnect_after_204 to keep requesting it");
        queue_.fail(sdk::failure(sdk::status::end, ""));
    }

    void take_result() {
        if (response.status == 304 || response.status == 204) return;
        if (response.status != 0 && !response.is_success() && !session_.settings().is_retryable(response.status))
            throw sdk::rejected(describe_failure(*this));
        if (is_sse_ && response.is_success() && !splitter_)
            throw sdk::rejected("the response is not an event stream: its Content-Type is not text/event-stream");
        // Another request would meet the same item again.
        if (response.is_success() && response.failure == http_client::fault::too_large)
            throw sdk::bad_config(describe_failure(*this), "; raise max_response_bytes");
        if (!response.is_success() || response.failure != http_client::fault::none) throw sdk::retry_later(describe_failure(*this));
        if (is_sse_) return;  // an event without its terminator is incomplete
        if (splitter_) {
            splitter_->finish();
            queue_items();
        } else {
            queue_.push({std::move(response.body), headers_.response_metadata(response, true), std::nullopt},
                        {++last_queued_, std::nullopt});
        }
        remember_validators();
    }

    // With them, the server answers 304 for a resource that has not changed.
    void remember_validators() {
        validators_.clear();
        for (const auto& [header, condition] : {std::pair{"etag", "if-none-match"}, std::pair{"last-modified", "if-modified-since"}})
            if (const std::string_view value = net::value_of(response.headers.view(), header);
                !value.empty() && net::is_header_value(value))
                if (request.method == "GET") validators_.text(condition, value);
    }

    void report_success() {
        has_succeeded_ = true;
        if (std::exchange(is_failing_, false)) host_.connected();
    }

    // A permanent error is taken for a wrong configuration, unless the URL has worked before.
    void report_failure(const sdk::failure& error) {
        if (error.answer == sdk::status::bad_config || (error.answer == sdk::status::rejected && (!has_succeeded_ || drains_))) {
            next_request_ = http_client::clock::time_point::max();
            return queue_.fail(sdk::bad_config(error.what()));
        }
        if (!std::exchange(is_failing_, true)) host_.reconnecting(error.what());
    }

    const sdk::host_ref host_;
    const bool is_sse_, drains_;
    std::chrono::milliseconds interval_;
    const event_position position_;
    header_reader headers_;
    queue queue_;
    std::atomic<bool> is_wanted_{false}, is_paused_{false};
    bool is_connected_ = false;
    bool is_requesting_ = false, has_examined_ = false, has_succeeded_ = false, is_failing_ = false, has_warned_of_ids_ = false;
    http_client::clock::time_point next_request_, last_item_;
    std::string last_id_;           // received, but possibly not settled
    bool has_trailing_id_ = false;  // no queued event carries last_id_
    std::uint64_t last_queued_ = 0;
    std::atomic<std::uint64_t> last_settled_{0};
    sdk::metadata_block validators_, stream_metadata_;
    std::optional<item_splitter> splitter_;
    std::uint64_t item_count_ = 0;
    session session_;
    sdk::checkpoint_control checkpoints_;
};

}  // namespace

sdk::promises url_source_promises(const config& with) {
    return with.mode == input_mode::sse ? sdk::promises().acknowledges(sdk::settles::prefix).keeps_position()
                                        : sdk::promises().takes(MQB_ACK);
}

std::unique_ptr<source> make_url_source(const sdk::context& made, const config& with) { return std::make_unique<url_source>(made, with); }

}  // namespace mqb::http
