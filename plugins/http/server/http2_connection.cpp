// HTTP/2, with nghttp2 for framing, header compression and flow control.
#include "server/listener.hpp"

#include <mqb/sdk/broker/values.hpp>

#include <nghttp2/nghttp2.h>

#include <unordered_map>

namespace mqb::http {

namespace {

nghttp2_nv field_of(std::string_view name, std::string_view value) noexcept {
    const auto bytes = [](std::string_view text) { return const_cast<std::uint8_t*>(sdk::bytes_of(text).data()); };  // nghttp2 copies them
    return {bytes(name), bytes(value), name.size(), value.size(), NGHTTP2_NV_FLAG_NONE};
}

class http2_connection final : public connection, public std::enable_shared_from_this<http2_connection> {
public:
    http2_connection(listener& owner, std::unique_ptr<net::stream> stream, std::string_view received, bool is_surplus)
        : owner_(owner), stream_(std::move(stream)), is_surplus_(is_surplus), input_(received),
          session_(new_session(), nghttp2_session_del) {}

    void start() override {
        const nghttp2_settings_entry settings[] = {{NGHTTP2_SETTINGS_MAX_CONCURRENT_STREAMS, 256},
                                                   {NGHTTP2_SETTINGS_INITIAL_WINDOW_SIZE, 256 << 10},
                                                   {NGHTTP2_SETTINGS_MAX_HEADER_LIST_SIZE, max_request_header_bytes}};
        nghttp2_submit_settings(session_.get(), NGHTTP2_FLAG_NONE, settings, std::size(settings));
        nghttp2_session_set_local_window_size(session_.get(), NGHTTP2_FLAG_NONE, 0, 4 << 20);
        on_input(input_.size());
    }

    void tick(net::clock::time_point now) override {
        if (!is_open_) return;
        if (now >= io_deadline_) return close();
        for (auto& [id, one] : requests_) {
            if (one.receiver) one.receiver->tick(now);
            if (now < one.deadline) continue;
            // An incomplete header blocks the whole connection.
            if (!one.is_answered) return close();
            reset_stream(id, one);
        }
        if (is_surplus_ ? now - opened_ >= std::chrono::seconds(1) : requests_.empty() && now - idle_since_ >= owner_.idle_timeout())
            shut_down();
    }

    net::clock::time_point quiet_until() const noexcept override {
        if (is_surplus_ || is_shutting_down_ || !requests_.empty()) return {};
        return std::min(io_deadline_, idle_since_ + owner_.idle_timeout());
    }

    void shut_down() override {
        if (!is_open_ || std::exchange(is_shutting_down_, true)) return;
        nghttp2_submit_goaway(session_.get(), NGHTTP2_FLAG_NONE, nghttp2_session_get_last_proc_stream_id(session_.get()), NGHTTP2_NO_ERROR,
                              nullptr, 0);
        flush_soon();
    }

    void close() override {
        if (!std::exchange(is_open_, false)) return;
        abandon_requests();
        stream_->close();
        owner_.on_closed();
    }

    bool is_open() const noexcept override { return is_open_; }

    void send_continue(std::int32_t stream) override {
        const nghttp2_nv status = field_of(":status", "100");
        nghttp2_submit_headers(session_.get(), NGHTTP2_FLAG_NONE, stream, nullptr, &status, 1, nullptr);
    }

    void respond(std::int32_t stream, response answer) override {
        request& one = requests_.at(stream);
        one.answer = std::move(answer);
        one.is_answered = true;
        one.deadline = net::clock::now() + owner_.idle_timeout();
        const std::string status = std::to_string(one.answer.status), length = std::to_string(one.answer.body.size());
        fields_.assign({field_of(":status", status), field_of("date", owner_.date())});
        add_fields(one.answer.headers);
        if (one.answer.has_body() && one.answer.is_length_known) fields_.push_back(field_of("content-length", length));
        const nghttp2_data_provider body{{.ptr = &one}, read_body};
        if (nghttp2_submit_response(session_.get(), stream, fields_.data(), fields_.size(),
                                    one.answer.has_body() && !one.is_head ? &body : nullptr) != 0)
            nghttp2_submit_rst_stream(session_.get(), NGHTTP2_FLAG_NONE, stream, NGHTTP2_INTERNAL_ERROR);
        flush_soon();
    }

    void resume(std::int32_t stream) override {
        nghttp2_session_consume_stream(session_.get(), stream, std::exchange(requests_.at(stream).withheld, 0));
        flush_soon();
    }

private:
    static constexpr std::size_t small_input = 2048, large_input = 64 << 10;
    static constexpr std::size_t max_discarded_bytes = 4 << 20;
    static constexpr std::chrono::seconds max_discard_time{5};

    struct request {
        std::shared_ptr<exchange> receiver;
        response answer;
        std::size_t sent = 0;      // of the answer's body
        std::size_t withheld = 0;  // flow control credit, while the receiver is paused
        std::size_t discarded = 0;
        net::clock::time_point deadline;
        bool is_head = false, is_answered = false;
        bool is_discarding = false;  // the response is sent, but the request has not ended
    };

    // No exception may pass through nghttp2.
    template <class Work>
    static int guarded(void* self, Work work) noexcept {
        try {
            work(*static_cast<http2_connection*>(self));
            return 0;
        } catch (const std::exception&) { return NGHTTP2_ERR_CALLBACK_FAILURE; }
    }

    static bool starts_request(const nghttp2_frame* frame) noexcept {
        return frame->hd.type == NGHTTP2_HEADERS && frame->headers.cat == NGHTTP2_HCAT_REQUEST;
    }
    static bool ends_stream(const nghttp2_frame* frame) noexcept {
        return (frame->hd.type == NGHTTP2_HEADERS || frame->hd.type == NGHTTP2_DATA) && (frame->hd.flags & NGHTTP2_FLAG_END_STREAM) != 0;
    }

    static void set_callbacks(nghttp2_session_callbacks* to) {
        using bytes = const std::uint8_t*;
        nghttp2_session_callbacks_set_on_begin_headers_callback(to, [](nghttp2_session*, const nghttp2_frame* frame, void* self) {
            return starts_request(frame) ? guarded(self, [&](auto& that) { that.on_request(frame->hd.stream_id); }) : 0;
        });
        nghttp2_session_callbacks_set_on_header_callback(
            to, [](nghttp2_session*, const nghttp2_frame* frame, bytes name, std::size_t name_size, bytes value, std::size_t size,
                   std::uint8_t, void* self) {
                const auto add = [&](auto& that) {
                    that.on_field(sdk::view(sdk::byte_view(name, name_size)), sdk::view(sdk::byte_view(value, size)));
                };
                return starts_request(frame) ? guarded(self, add) : 0;
            });
        nghttp2_session_callbacks_set_on_frame_recv_callback(to, [](nghttp2_session*, const nghttp2_frame* frame, void* self) {
            return guarded(self, [&](auto& that) { that.on_frame(frame); });
        });
        nghttp2_session_callbacks_set_on_data_chunk_recv_callback(
            to, [](nghttp2_session*, std::uint8_t, std::int32_t id, bytes data, std::size_t size, void* self) {
                return guarded(self, [&](auto& that) { that.on_data(id, sdk::view(sdk::byte_view(data, size))); });
            });
        nghttp2_session_callbacks_set_on_stream_close_callback(to, [](nghttp2_session*, std::int32_t id, std::uint32_t, void* self) {
            return guarded(self, [&](auto& that) { that.on_close(id); });
        });
        nghttp2_session_callbacks_set_on_frame_send_callback(to, [](nghttp2_session* session, const nghttp2_frame* frame, void* self) {
            const bool is_early = ends_stream(frame) && nghttp2_session_get_stream_remote_close(session, frame->hd.stream_id) == 0;
            return is_early ? guarded(self, [&](auto& that) { that.begin_discarding(frame->hd.stream_id); }) : 0;
        });
    }

    nghttp2_session* new_session() {
        nghttp2_session_callbacks* callbacks = nullptr;
        nghttp2_option* options = nullptr;
        nghttp2_session* session = nullptr;
        if (nghttp2_session_callbacks_new(&callbacks) == 0 && nghttp2_option_new(&options) == 0) {
            set_callbacks(callbacks);
            nghttp2_option_set_no_auto_window_update(options, 1);
            nghttp2_session_server_new2(&session, callbacks, this, options);
        }
        nghttp2_option_del(options);
        nghttp2_session_callbacks_del(callbacks);
        if (session == nullptr) throw std::bad_alloc();
        return session;
    }

    // Header blocks are never interleaved, so one request_head serves all streams.
    void on_request(std::int32_t id) {
        requests_[id].deadline = net::clock::now() + owner_.header_timeout();
        head_.method.clear();
        head_.target.clear();
        head_.headers.clear();
        head_.content_length.reset();
        cookies_.clear();
        header_bytes_ = header_count_ = 0;
    }

    void on_field(std::string_view name, std::string_view value) {
        header_bytes_ += name.size() + value.size() + (name.size() > 1024 ? max_request_header_bytes : 1);
        if (name != "cookie") ++header_count_;
        if (is_header_too_large()) return;
        if (name == ":method")
            head_.method = value;
        else if (name == ":path")
            head_.target = value;
        else if (name == "cookie")
            cookies_.append(cookies_.empty() ? "" : "; ").append(value);
        else if (name == ":authority" || !name.starts_with(':'))
            head_.headers.raw_bytes(name == ":authority" ? "host" : name, value);
        if (name == "content-length") head_.content_length = sdk::broker::number_in<std::uint64_t>(value);
    }

    bool is_header_too_large() const noexcept { return header_bytes_ > max_request_header_bytes || header_count_ > max_request_headers; }

    void on_frame(const nghttp2_frame* frame) {
        const auto found = requests_.find(frame->hd.stream_id);
        if (found == requests_.end()) return;
        if (starts_request(frame)) begin_exchange(found->first, found->second);
        if (ends_stream(frame) && found->second.receiver) found->second.receiver->on_end();
    }

    void begin_exchange(std::int32_t id, request& one) {
        one.deadline = net::clock::time_point::max();  // the exchange has its own
        one.is_head = head_.method == "HEAD";
        if (is_header_too_large())
            return respond(id, text_response(431, "The request has more than 200 headers or more than 64 KiB of them"));
        if (head_.method == "CONNECT") return respond(id, text_response(400, "CONNECT is not supported"));
        if (is_surplus_) return respond(id, unavailable("There are too many connections"));
        if (!cookies_.empty()) head_.headers.raw_bytes("cookie", cookies_);
        head_.version = "HTTP/2.0";
        head_.tls = stream_->tls();
        one.receiver = owner_.begin(head_, *this, id);
    }

    void on_data(std::int32_t id, std::string_view data) {
        nghttp2_session_consume_connection(session_.get(), data.size());
        const auto found = requests_.find(id);
        if (found == requests_.end()) return;
        request& one = found->second;
        if (one.is_discarding) return discard(id, one, data.size());
        one.withheld += data.size();
        if (!one.receiver) return;
        one.receiver->on_body(data);
        if (!one.receiver->is_paused()) nghttp2_session_consume_stream(session_.get(), id, std::exchange(one.withheld, 0));
    }

    // RFC 9113, 8.1 allows a reset directly after an early response, but libcurl 7.88 then drops the response.
    void begin_discarding(std::int32_t id) {
        request& early = requests_.at(id);
        early.is_discarding = true;
        early.deadline = net::clock::now() + max_discard_time;
        discard(id, early, std::exchange(early.withheld, 0));
    }

    void discard(std::int32_t id, request& early, std::size_t bytes) {
        early.discarded += bytes;
        if (early.discarded <= max_discarded_bytes)
            nghttp2_session_consume_stream(session_.get(), id, bytes);
        else
            reset_stream(id, early);
    }

    void reset_stream(std::int32_t id, request& answered) {
        answered.deadline = net::clock::time_point::max();
        nghttp2_submit_rst_stream(session_.get(), NGHTTP2_FLAG_NONE, id, answered.is_discarding ? NGHTTP2_NO_ERROR : NGHTTP2_CANCEL);
        flush_soon();
    }

    void on_close(std::int32_t id) {
        const auto closed = requests_.extract(id);
        if (closed && closed.mapped().receiver) closed.mapped().receiver->abandon();
        if (requests_.empty()) idle_since_ = net::clock::now();
    }

    void abandon_requests() {
        for (const auto& [id, one] : requests_)
            if (one.receiver) one.receiver->abandon();
    }

    void add_fields(const sdk::metadata_block& from) {
        for (const sdk::metadata_entry field : from.view()) fields_.push_back(field_of(field.key(), field.value()));
    }

    static ssize_t read_body(nghttp2_session* session, std::int32_t id, std::uint8_t* to, std::size_t room, std::uint32_t* flags,
                             nghttp2_data_source* source, void* self) {
        request& one = *static_cast<request*>(source->ptr);
        const std::size_t size = one.answer.body.copy(reinterpret_cast<char*>(to), room, one.sent);
        one.sent += size;
        const int failure = guarded(self, [&](http2_connection& that) {
            if (one.sent < one.answer.body.size()) return void(one.deadline = net::clock::now() + that.owner_.idle_timeout());
            *flags |= NGHTTP2_DATA_FLAG_EOF;
            that.fields_.clear();
            that.add_fields(one.answer.trailers);
            if (!that.fields_.empty() && nghttp2_submit_trailer(session, id, that.fields_.data(), that.fields_.size()) == 0)
                *flags |= NGHTTP2_DATA_FLAG_NO_END_STREAM;
        });
        return failure != 0 ? failure : static_cast<ssize_t>(size);
    }

    void on_input(std::size_t size) {
        owner_.wake();
        if (!is_ending_ && nghttp2_session_mem_recv(session_.get(), sdk::bytes_of(input_).data(), size) < 0) {
            nghttp2_session_terminate_session(session_.get(), NGHTTP2_PROTOCOL_ERROR);
            is_ending_ = true;
        }
        // An idle connection keeps only a small buffer.
        const bool is_busy = size >= small_input || (input_.size() == large_input && !requests_.empty());
        if (const std::size_t wanted = is_busy ? large_input : small_input; input_.size() != wanted) std::string(wanted, '\0').swap(input_);
        flush();
    }

    // The responses of one batch share a write.
    void flush_soon() {
        if (std::exchange(is_flush_posted_, true)) return;
        owner_.loop().post([self = shared_from_this()] {
            self->is_flush_posted_ = false;
            self->flush();
        });
    }

    // A new read starts only when the output is written, so a client that does not read cannot make frames pile up.
    void flush() {
        if (!is_open_ || is_writing_ || is_lingering_) return;
        owner_.wake();
        output_.clear();
        while (output_.size() < large_input) {
            const std::uint8_t* data = nullptr;
            const ssize_t size = nghttp2_session_mem_send(session_.get(), &data);
            if (size < 0) return close();
            if (size == 0) break;
            output_ += sdk::view(sdk::byte_view(data, static_cast<std::size_t>(size)));
        }
        if (!output_.empty()) return write(0);
        if (requests_.empty() && output_.capacity() > small_input) std::string().swap(output_);
        if (nghttp2_session_want_read(session_.get()) == 0 && nghttp2_session_want_write(session_.get()) == 0) is_ending_ = true;
        if (is_ending_) return linger_when_idle();
        if (!is_reading_) read();
    }

    void read() {
        is_reading_ = true;
        stream_->async_read_some(net::asio::buffer(input_), [self = shared_from_this()](const net::error_code& error, std::size_t size) {
            self->is_reading_ = false;
            if (!self->is_open_ || (error && !self->is_ending_)) return self->close();
            self->on_input(size);
        });
    }

    void write(std::size_t written) {
        is_writing_ = true;
        io_deadline_ = net::clock::now() + owner_.idle_timeout();
        stream_->async_write_some(net::asio::buffer(output_) + written,
                                  [self = shared_from_this(), written](const net::error_code& error, std::size_t size) {
                                      if (error || !self->is_open_) return self->close();
                                      if (written + size < self->output_.size()) return self->write(written + size);
                                      self->is_writing_ = false;
                                      self->io_deadline_ = net::clock::time_point::max();
                                      self->flush();
                                  });
    }

    void linger_when_idle() {
        net::error_code ignored;
        abandon_requests();
        io_deadline_ = net::clock::now() + std::chrono::seconds(2);
        if (is_reading_) return void(stream_->socket().cancel(ignored));
        is_lingering_ = true;
        stream_->async_linger([self = shared_from_this()](const net::error_code& /*error*/, std::size_t /*size*/) { self->close(); });
    }

    listener& owner_;
    const std::unique_ptr<net::stream> stream_;
    const bool is_surplus_;
    std::string input_, output_;
    std::unordered_map<std::int32_t, request> requests_;
    const std::unique_ptr<nghttp2_session, decltype(&nghttp2_session_del)> session_;
    request_head head_;
    std::string cookies_;
    std::size_t header_bytes_ = 0, header_count_ = 0;
    std::vector<nghttp2_nv> fields_;
    const net::clock::time_point opened_ = net::clock::now();
    net::clock::time_point idle_since_ = opened_, io_deadline_ = net::clock::time_point::max();
    bool is_open_ = true, is_reading_ = false, is_writing_ = false, is_flush_posted_ = false;
    bool is_shutting_down_ = false, is_ending_ = false, is_lingering_ = false;
};

}  // namespace

std::shared_ptr<connection> make_http2_connection(listener& owner, std::unique_ptr<net::stream> stream, std::string_view received,
                                                  bool is_surplus) {
    return std::make_shared<http2_connection>(owner, std::move(stream), received, is_surplus);
}

}  // namespace mqb::http
