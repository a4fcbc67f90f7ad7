#include "client/url_source.hpp"

#include "body_reader.hpp"
#include "client/event_position.hpp"
#include "client/paged_source.hpp"
#include "client/session.hpp"
#include "client/unread_pages.hpp"
#include "header_reader.hpp"
#include "http_pages/pacing.hpp"
#include "http_pages/request_target.hpp"
#include "http_pages/stream_decoder.hpp"
#include "mapping.hpp"
#include "net/inbox.hpp"

#include <mqb/sdk/broker/guarantee.hpp>

namespace mqb::http {

namespace {

// Threads: the functions of `source` use only the queue and the position. The session's thread owns the rest.
class url_source final : public source, private authenticated_call {
public:
    url_source(const sdk::context& made, const config& with)
        : host_(made.host()), is_sse_(with.mode == input_mode::sse), drains_(made.drains()),
          max_queued_bytes_(http_pages::stream_read_ahead(made.byte_budget())), interval_(with.poll_interval_ms), position_(made, with),
          target_(with.tls.cert_file.has_value()), headers_(made.host(), with.keep_names), queue_([this] {
              if (is_paused_.exchange(false)) session_.post([this] { resume(); });
          }),
          format_(with.open_format(made, MQB_SIDE_CONSUMER)),
          session_(made, with, [this](http_client::clock::time_point now) { tick(now); }) {
        request.timeout = with.request_timeout();
        request.max_response_bytes = with.max_response_bytes;
        request.is_stream = is_sse_ || with.receive_streamable;
    }
    ~url_source() override {
        session_.close();
        if (records_ || (format_ && queue_.size() > 0))
            host_.warning("the input stopped before the last record of a response; the next start requests the whole file again");
        store_trailing_id();
    }

    void connect() override {
        if (is_connected_) return;
        last_id_ = position_.load();
        awaits_first_id_ = last_id_.empty();
        if (awaits_first_id_) earlier_first_id_ = position_.load_first();
        session_.open();
        is_connected_ = true;
    }

    // The first request waits for the first receive, so that `check --connect` sends none.
    sdk::status receive(sdk::receive_call& call) override {
        permit_.renew();
        if (awaits_receive_.exchange(false)) session_.post([this] { tick(http_client::clock::now()); });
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
        if (std::exchange(awaits_first_id_, false)) check_first_id();
    }

    // No id names the place before the first event. So its id is saved before it is queued, and a state server has it before it is
    // delivered. If a later run without a position begins elsewhere, the server does not repeat its events, and must be asked for them.
    void check_first_id() {
        if (earlier_first_id_.empty()) {
            try {
                position_.store_first(last_id_);
            } catch (const sdk::failure& error) { host_.warning(error.what()); }
        } else if (last_id_ != earlier_first_id_) {
            sdk::broker::report_gap(host_, "the previous run saved no position, so its first event may be missing; resuming after it");
            last_id_ = earlier_first_id_;
            must_reopen_ = true;
            throw sdk::retry_later("the stream is opened again");  // ends the transfer
        }
    }

    void tick(http_client::clock::time_point now) {
        store_trailing_id();
        if (records_) return read_records();
        if (is_requesting_) {
            // An event stream has no end, so a drain stops after a quiet second.
            const bool is_quiet = now - last_item_ >= std::chrono::seconds(1);
            if (is_sse_ && splitter_) queue_.set_exhausted(!is_paused_ && is_quiet);
            if (is_quiet && !has_trailing_id_) session_.rest_until(http_client::clock::time_point::max());
        } else if (now < next_request_) {
            if (!has_trailing_id_) session_.rest_until(next_request_);
        } else if (queue_.size() == 0) {
            if (permit_.is_valid()) return start_request();
            awaits_receive_ = true;
            queue_.end_wait_empty();
        }
    }

    void start_request() {
        std::string name;
        const bool was_redirected = std::exchange(is_redirected_, false);
        if (!was_redirected)
            target_.begin(configured_url(session_.current()), net::upper_case(session_.current().method.value_or("GET")), {});
        target_.apply(request);
        is_anonymous = !target_.is_trusted();
        request.headers.clear();
        for (const auto& [key, value] : session_.current().custom_headers) {
            net::assign_lower_case(name, key);
            if (!is_anonymous) request.headers.text(name, value);
        }
        if (is_sse_ && !request.headers.view().get("accept")) request.headers.text("accept", "text/event-stream");
        if (format_ && !request.headers.view().get("accept"))
            request.headers.text("accept", sdk::join(format_->info().media_type, ", */*;q=0.1"));
        if (is_sse_) request.headers.text("cache-control", "no-cache");
        if (!last_id_.empty() && net::is_header_value(last_id_)) request.headers.text("last-event-id", last_id_);
        if (request.url == validated_url_ || !was_redirected) request.headers.append(validators_.view());
        decoder_.reset();
        coding_error_.clear();
        splitter_.reset();
        has_examined_ = false;
        is_requesting_ = true;
        queue_.set_exhausted(false);
        session_.start(*this);
    }

    // Once for each response that has succeeded.
    void examine() {
        if (!response.is_success() || std::exchange(has_examined_, true)) return;
        const auto format = request.is_stream ? stream_format_of(response.headers.view(), session_.settings().stream_format) : std::nullopt;
        if (!format || (is_sse_ && format != item_format::sse)) return;
        splitter_.emplace(*format, request.max_response_bytes);
        stream_metadata_ = new_stream_metadata(name_of(*format));
        item_count_ = 0;
        last_item_ = http_client::clock::now();
        report_success();
    }

    sdk::metadata_block new_stream_metadata(std::string_view format) {
        sdk::message_id id;
        sdk::make_uuid(id.data());
        return stream_metadata(headers_.response_metadata(response, true).view(), sdk::uuid_text(id.data()), format);
    }

    void resume() {
        if (records_) return read_records();
        if (request.is_stream) session_.resume(*this);
    }

    // One step through a response with a format. A tick or a receive starts the next one.
    void read_records() try {
        is_paused_ = true;
        if (queue_.bytes() > max_queued_bytes_) return;
        is_paused_ = false;
        for (net::incoming& message : records_->read()) queue_.push(std::move(message), {++last_queued_, std::nullopt});
        queue_.flush();
        switch (records_->current_state()) {
            case body_reader::state::reading: return session_.tick_at(http_client::clock::now());
            case body_reader::state::malformed: throw sdk::rejected("the response is ", records_->error());
            case body_reader::state::too_large:
                throw sdk::bad_config("the response exceeds the limit of ", request.max_response_bytes, " bytes; raise max_response_bytes");
            case body_reader::state::complete: break;
        }
        records_.reset();
        remember_validators();
        complete_response();
    } catch (const std::exception& error) {
        records_.reset();
        const auto* const failure = dynamic_cast<const sdk::failure*>(&error);
        report_failure(failure != nullptr ? *failure : sdk::failure(sdk::status::rejected, error.what()));
    }

    bool on_data(std::string_view data) override {
        if (!request.is_stream || !response.is_success()) {
            response.body += response.is_success() ? data : data.substr(0, error_body_bytes - response.body.size());
            return true;
        }
        decode([&] { decoder().feed(data); });
        examine();
        if (is_sse_ && !splitter_) throw sdk::rejected("the response is not an event stream");
        if (splitter_) restart_limits();
        for (;;) {
            // The flag is set first, so that a receive between the two steps resumes the transfer.
            is_paused_ = true;
            if (queue_.bytes() > max_queued_bytes_) break;
            is_paused_ = false;
            const std::string_view piece = decode([this] { return decoder().next(); });
            if (piece.empty()) return true;
            take_piece(piece);
        }
        decoder().expect_again(data);
        return false;
    }

    // The messages do not get the Content-Encoding, because their payloads no longer have it.
    http_pages::stream_decoder& decoder() {
        if (decoder_) return decoder_.value();
        decoder_.emplace(response.headers.view());
        const auto is_coding = [](std::string_view name) { return name == "content-encoding"; };
        response.headers = sdk::metadata_block().append_without(response.headers.view(), is_coding);
        return decoder_.value();
    }

    // Keeps the error of a step, which the transfer would report as a response that is too large.
    template <class Step>
    std::invoke_result_t<Step> decode(Step step) try {
        return step();
    } catch (const sdk::failure& error) {
        coding_error_ = error.what();
        throw;
    }

    void take_piece(std::string_view piece) {
        if (splitter_) {
            splitter_->feed(piece);
            return queue_items();
        }
        response.body += piece;
        if (response.body.size() > request.max_response_bytes)
            throw sdk::rejected("the response exceeds the limit of ", request.max_response_bytes, " bytes");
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
        if (std::exchange(must_reopen_, false)) return request_again();
        if (session_.was_refused_with_old_secrets(*this)) return request_again();
        if (!coding_error_.empty()) return report_failure(sdk::bad_config(coding_error_));
        examine();
        next_request_ = http_client::clock::now() + std::max<std::chrono::milliseconds>(interval_, http_pages::requested_delay(response));
        try {
            const bool may_redirect = session_.current().follow_redirects && !session_.settings().is_retryable(response.status);
            is_redirected_ = may_redirect && target_.follow_redirect(response);
            if (is_redirected_) return request_again();
            take_result();
        } catch (const sdk::failure& error) { return report_failure(error); }
        if (records_) return read_records();
        complete_response();
    }

    void complete_response() {
        report_success();
        queue_.flush();
        queue_.set_exhausted(true);
        if (drains_) next_request_ = http_client::clock::time_point::max();
        if (is_sse_ && response.status == 204 && !session_.settings().reconnect_after_204) end_input();
    }

    void request_again() {
        next_request_ = {};
        tick(http_client::clock::now());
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
            throw sdk::rejected(describe_failure(*this), is_anonymous ? http_pages::anonymous_note : "");
        if (is_sse_ && response.is_success() && !splitter_)
            throw sdk::rejected("the response is not an event stream: its Content-Type is not text/event-stream");
        // Another request would meet the same item again.
        if (response.is_success() && response.failure == http_client::fault::too_large)
            throw sdk::bad_config(describe_failure(*this), "; raise max_response_bytes");
        if (response.is_success() && !splitter_ && response.is_overdue)
            throw sdk::retry_later(describe_failure(*this), "; for an endless body, set receive_streamable: true and stream_format: lines");
        if (!response.is_success() || response.failure != http_client::fault::none) throw sdk::retry_later(describe_failure(*this));
        if (is_sse_) return;  // an event without its terminator is incomplete
        if (decoder_) decoder_->check_end();
        warn_of_unread_pages();
        if (format_) {
            warn_of_growth();
            body_reader::settings options{"the response", new_stream_metadata(format_->info().name), request.max_response_bytes};
            records_ = std::make_unique<body_reader>(*format_, std::move(response.body), std::move(options));
            return;
        }
        if (splitter_) {
            splitter_->finish();
            queue_items();
        } else {
            queue_.push({std::move(response.body), headers_.response_metadata(response, true), std::nullopt},
                        {++last_queued_, std::nullopt});
        }
        remember_validators();
    }

    void warn_of_unread_pages() {
        if (has_warned_of_pages_) return;
        const std::string cursor = suggested_cursor(response);
        if (cursor.empty()) return;
        has_warned_of_pages_ = true;
        host_.warn(sdk::join("the response names a next page, but only the first page is read; set `pages: {cursor: ", cursor, "}`"));
    }

    void warn_of_growth() {
        if (has_warned_of_growth_ || drains_) return;
        const std::string_view body = response.body;
        const std::hash<std::string_view> hash;
        const bool is_longer = previous_size_ > 0 && body.size() > previous_size_;
        has_warned_of_growth_ = is_longer && hash(body.substr(0, previous_size_)) == previous_hash_;
        previous_size_ = body.size();
        previous_hash_ = hash(body);
        if (has_warned_of_growth_)
            host_.warn("the polled file has grown, and its earlier records are delivered again; `deduplication` with a `key` drops them");
    }

    // With them, the server answers 304 for a resource that has not changed.
    void remember_validators() {
        validators_.clear();
        validated_url_ = request.url;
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
    const std::size_t max_queued_bytes_;
    std::chrono::milliseconds interval_;
    const event_position position_;
    http_pages::request_target target_;
    http_pages::request_permit permit_;
    header_reader headers_;
    queue queue_;
    std::atomic<bool> awaits_receive_{true}, is_paused_{false};
    bool is_connected_ = false, is_redirected_ = false, has_warned_of_pages_ = false;
    bool is_requesting_ = false, has_examined_ = false, has_succeeded_ = false, is_failing_ = false, has_warned_of_ids_ = false;
    http_client::clock::time_point next_request_, last_item_;
    std::string last_id_;           // received, but possibly not settled
    bool has_trailing_id_ = false;  // no queued event carries last_id_
    std::string earlier_first_id_;  // of a run that saved no position
    bool awaits_first_id_ = false, must_reopen_ = false;
    std::uint64_t last_queued_ = 0;
    std::atomic<std::uint64_t> last_settled_{0};
    sdk::metadata_block validators_, stream_metadata_;
    std::string validated_url_;  // a redirect to another URL gets no validators
    std::optional<http_pages::stream_decoder> decoder_;
    std::string coding_error_;
    std::optional<item_splitter> splitter_;
    std::uint64_t item_count_ = 0;
    std::size_t previous_size_ = 0, previous_hash_ = 0;  // of the last body with a format
    bool has_warned_of_growth_ = false;
    const std::unique_ptr<formats::format> format_;  // null without the option
    std::unique_ptr<body_reader> records_;           // of the last response; no request starts until they are queued
    session session_;
    sdk::checkpoint_control checkpoints_;
};

}  // namespace

sdk::promises url_source_promises(const config& with) {
    if (with.pages) return listing_of(with).promises();
    return with.mode == input_mode::sse ? sdk::promises().acknowledges(sdk::settles::prefix).keeps_position().needs_polling()
                                        : sdk::promises().takes(MQB_ACK).needs_polling();
}

std::unique_ptr<source> make_url_source(const sdk::context& made, const config& with) {
    if (with.pages) return make_paged_source(made, with);
    return std::make_unique<url_source>(made, with);
}

}  // namespace mqb::http
