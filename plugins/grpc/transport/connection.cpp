#include "transport/connection.hpp"

#include <netinet/tcp.h>

#include <algorithm>

namespace mqb::grpc {

namespace {

constexpr auto no_deadline = net::clock::time_point::max();

std::uint32_t http2_setting(std::size_t value, std::size_t minimum) {
    return static_cast<std::uint32_t>(std::clamp<std::size_t>(value, minimum, INT32_MAX));
}

// Detects a vanished peer within two minutes. Unlike frequent PINGs, which gRPC servers punish, this is safe as a default.
void enable_tcp_keepalive(int descriptor) {
    const auto set = [descriptor](int level, int name, int value) { ::setsockopt(descriptor, level, name, &value, sizeof value); };
    set(SOL_SOCKET, SO_KEEPALIVE, 1);
    set(IPPROTO_TCP, TCP_KEEPIDLE, 60);
    set(IPPROTO_TCP, TCP_KEEPINTVL, 10);
    set(IPPROTO_TCP, TCP_KEEPCNT, 6);
}

bool ends_stream(const nghttp2_frame& frame) {
    const bool has_content = frame.hd.type == NGHTTP2_HEADERS || frame.hd.type == NGHTTP2_DATA;
    return has_content && (frame.hd.flags & NGHTTP2_FLAG_END_STREAM) != 0;
}

}  // namespace

// The callbacks of nghttp2, through which no exception may pass.
struct connection::hooks {
    static int guarded(void* context, const auto& work) noexcept {
        try {
            work(*static_cast<connection*>(context));
            return 0;
        } catch (const std::exception&) { return NGHTTP2_ERR_CALLBACK_FAILURE; }
    }

    static int for_call(void* context, std::int32_t id, const auto& work) noexcept {
        return guarded(context, [&](connection& self) {
            if (stream_call* const target = self.find(id)) work(*target);
        });
    }

    static std::string_view text(const std::uint8_t* bytes, std::size_t size) { return {reinterpret_cast<const char*>(bytes), size}; }

    static int begin_headers(nghttp2_session*, const nghttp2_frame* frame, void* context) {
        if (frame->hd.type != NGHTTP2_HEADERS || frame->headers.cat != NGHTTP2_HCAT_REQUEST) return 0;
        const std::int32_t id = frame->hd.stream_id;
        return guarded(context, [id](connection& self) { self.calls_.emplace(id, std::make_shared<stream_call>(self, id)); });
    }

    static int header(nghttp2_session*, const nghttp2_frame* frame, const std::uint8_t* name, std::size_t name_size,
                      const std::uint8_t* value, std::size_t value_size, std::uint8_t, void* context) {
        bool fits = true;
        const int result = for_call(context, frame->hd.stream_id,
                                    [&](stream_call& target) { fits = target.on_header(text(name, name_size), text(value, value_size)); });
        return fits ? result : NGHTTP2_ERR_TEMPORAL_CALLBACK_FAILURE;
    }

    static int data(nghttp2_session* session, std::uint8_t, std::int32_t id, const std::uint8_t* bytes, std::size_t size, void* context) {
        nghttp2_session_consume_connection(session, size);  // a paused call must not block the others
        return for_call(context, id, [&](stream_call& target) { target.on_data(text(bytes, size)); });
    }

    static int frame_received(nghttp2_session*, const nghttp2_frame* frame, void* context) {
        return guarded(context, [frame](connection& self) { self.on_frame(*frame); });
    }

    // A server that has sent the status tells the client to stop sending.
    static int frame_sent(nghttp2_session* session, const nghttp2_frame* frame, void*) {
        const bool is_status = nghttp2_session_check_server_session(session) != 0 && ends_stream(*frame);
        if (!is_status || nghttp2_session_get_stream_remote_close(session, frame->hd.stream_id) != 0) return 0;
        return nghttp2_submit_rst_stream(session, NGHTTP2_FLAG_NONE, frame->hd.stream_id, NGHTTP2_NO_ERROR);
    }

    static int stream_closed(nghttp2_session*, std::int32_t id, std::uint32_t error, void* context) {
        return for_call(context, id, [error](stream_call& target) {
            if (error == NGHTTP2_NO_ERROR) return target.on_stream_close(status_code::unavailable, "the stream ended without a status");
            const status_code code = error == NGHTTP2_CANCEL ? status_code::cancelled : status_code::unavailable;
            target.on_stream_close(code, std::string("the stream was reset with ") + nghttp2_http2_strerror(error));
        });
    }

    static ssize_t body(nghttp2_session*, std::int32_t id, std::uint8_t* buffer, std::size_t room, std::uint32_t* flags,
                        nghttp2_data_source*, void* context) {
        ssize_t result = NGHTTP2_ERR_TEMPORAL_CALLBACK_FAILURE;
        for_call(context, id, [&](stream_call& target) { result = target.on_output_room(buffer, room, *flags); });
        return result;
    }

    static nghttp2_session* new_session(connection& self) {
        nghttp2_session_callbacks* callbacks = nullptr;
        nghttp2_option* option = nullptr;
        nghttp2_session* session = nullptr;
        bool is_created = false;
        if (nghttp2_session_callbacks_new(&callbacks) == 0 && nghttp2_option_new(&option) == 0) {
            nghttp2_session_callbacks_set_on_begin_headers_callback(callbacks, begin_headers);
            nghttp2_session_callbacks_set_on_header_callback(callbacks, header);
            nghttp2_session_callbacks_set_on_data_chunk_recv_callback(callbacks, data);
            nghttp2_session_callbacks_set_on_frame_recv_callback(callbacks, frame_received);
            nghttp2_session_callbacks_set_on_frame_send_callback(callbacks, frame_sent);
            nghttp2_session_callbacks_set_on_stream_close_callback(callbacks, stream_closed);
            nghttp2_option_set_no_auto_window_update(option, 1);
            nghttp2_option_set_no_closed_streams(option, 1);
            nghttp2_option_set_peer_max_concurrent_streams(option, 1);  // until the peer has announced its limit
            // A status message may end in a space.
            nghttp2_option_set_no_rfc9113_leading_and_trailing_ws_validation(option, 1);
            const auto create = self.listener_ ? nghttp2_session_server_new2 : nghttp2_session_client_new2;
            is_created = create(&session, callbacks, &self, option) == 0;
        }
        nghttp2_option_del(option);
        nghttp2_session_callbacks_del(callbacks);
        if (!is_created) throw std::bad_alloc();
        return session;
    }
};

connection::connection(net::tcp_socket socket, SSL_CTX* tls, const transport_options& options, std::shared_ptr<listener_state> listener)
    : stream_(std::move(socket), tls), options_(options), listener_(std::move(listener)), input_(4 << 10),
      deadline_(net::clock::now() + options.connect_timeout) {
    session_.reset(hooks::new_session(*this));
    submit_settings();
}

void connection::submit_settings() {
    // A peer may use the default window until it has seen the settings.
    const std::size_t min_window = NGHTTP2_INITIAL_WINDOW_SIZE;
    std::vector<nghttp2_settings_entry> settings{{NGHTTP2_SETTINGS_INITIAL_WINDOW_SIZE, http2_setting(options_.stream_window, min_window)},
                                                 {NGHTTP2_SETTINGS_MAX_HEADER_LIST_SIZE, max_header_bytes}};
    if (listener_)
        settings.push_back({NGHTTP2_SETTINGS_MAX_CONCURRENT_STREAMS, http2_setting(options_.max_concurrent_calls, 1)});
    else
        settings.push_back({NGHTTP2_SETTINGS_ENABLE_PUSH, 0});
    nghttp2_submit_settings(session(), NGHTTP2_FLAG_NONE, settings.data(), settings.size());
    const auto window = static_cast<std::int32_t>(http2_setting(options_.connection_window, min_window));
    nghttp2_session_set_local_window_size(session(), NGHTTP2_FLAG_NONE, 0, window);
}

nghttp2_data_provider connection::body_provider() noexcept { return {{}, hooks::body}; }

bool connection::takes_calls() const noexcept {
    return phase_ <= phase::established && !is_retired_ && nghttp2_session_check_request_allowed(session()) != 0;
}

bool connection::has_pending_output() const noexcept {
    if (phase_ != phase::established) return false;
    return is_scheduled_ || !output_.empty() ||
           std::ranges::any_of(calls_, [](const auto& entry) { return entry.second->has_pending_output(); });
}

void connection::start() {
    if (is_closed()) return;
    phase_ = phase::greeting;
    net::error_code ignored;
    stream_.socket().set_option(net::tcp::no_delay(true), ignored);
    enable_tcp_keepalive(stream_.socket().native_handle());
    schedule();
    read();
}

void connection::when_established(std::function<void(const call_status&)> done) {
    waiters_.push_back(std::move(done));
    schedule();
}

call_ptr connection::start_call(const std::vector<nghttp2_nv>& headers, std::chrono::milliseconds timeout, call_handlers handlers) {
    auto started = std::make_shared<stream_call>(*this, 0);
    started->submit_request(headers, timeout, std::move(handlers));
    calls_.emplace(started->id(), started);
    schedule();
    return started;
}

void connection::retire() {
    if (std::exchange(is_retired_, true) || !listener_) return;
    nghttp2_submit_goaway(session(), NGHTTP2_FLAG_NONE, nghttp2_session_get_last_proc_stream_id(session()), NGHTTP2_NO_ERROR, nullptr, 0);
    schedule();
}

void connection::close(std::string reason) {
    if (is_closed()) return;
    phase_ = phase::closed;
    if (close_reason_.empty()) close_reason_ = std::move(reason);
    stream_.close();
    for (const auto& entry : calls_) entry.second->on_stream_close(status_code::unavailable, close_reason_);
    schedule();
}

void connection::abandon() {
    phase_ = phase::closed;
    stream_.close();
    for (const auto& entry : calls_) entry.second->release();
    calls_.clear();
    woken_.clear();
    waiters_.clear();
}

void connection::tick(net::clock::time_point now) {
    if (is_closed()) return;
    if (now >= deadline_) {
        if (phase_ < phase::established) return close("no HTTP/2 connection was established within connect_timeout");
        return close(phase_ == phase::established ? "the peer did not answer a keepalive PING" : "the connection was closed");
    }
    bool is_in_use = !waiters_.empty();
    for (const auto& entry : calls_) {
        entry.second->tick(now);
        if (entry.second->is_open()) is_in_use = true;
    }
    if (!listener_ && !is_in_use) {
        if (!takes_calls()) close("the connection was replaced");
        return;  // servers refuse PINGs without a call
    }
    const bool is_silent = options_.keepalive_interval.count() > 0 && now - last_input_ >= options_.keepalive_interval;
    if (!is_silent || deadline_ != no_deadline) return;
    deadline_ = now + options_.keepalive_timeout;
    nghttp2_submit_ping(session(), NGHTTP2_FLAG_NONE, nullptr);
    schedule();
}

void connection::wake(std::shared_ptr<stream_call> call) {
    woken_.push_back(std::move(call));
    schedule();
}

void connection::schedule() {
    if (!std::exchange(is_scheduled_, true)) net::asio::post(stream_.get_executor(), [self = shared_from_this()] { self->process(); });
}

stream_call* connection::find(std::int32_t id) const noexcept {
    const auto entry = calls_.find(id);
    return entry == calls_.end() ? nullptr : entry->second.get();
}

void connection::on_frame(const nghttp2_frame& frame) {
    if (frame.hd.type == NGHTTP2_SETTINGS && phase_ == phase::greeting) phase_ = phase::established;
    if (frame.hd.type == NGHTTP2_GOAWAY && frame.goaway.error_code != NGHTTP2_NO_ERROR) {
        close_reason_ = std::string("the peer closed the connection with ") + nghttp2_http2_strerror(frame.goaway.error_code);
        if (hooks::text(frame.goaway.opaque_data, frame.goaway.opaque_data_len) == "too_many_pings")
            close_reason_ += "; raise http2_keepalive_interval_ms";
    }
    stream_call* const target = find(frame.hd.stream_id);
    if (!target) return;
    if (frame.hd.type == NGHTTP2_HEADERS) target->on_headers_end();
    if (ends_stream(frame)) target->on_input_end();
}

void connection::read() {
    stream_.async_read_some(net::asio::buffer(input_),
                            [self = shared_from_this()](const net::error_code& error, std::size_t size) { self->on_read(error, size); });
}

void connection::on_read(const net::error_code& error, std::size_t size) {
    constexpr std::size_t max_read_bytes = 64 << 10;
    if (is_closed()) return;
    if (error) return close(loss_reason(error.message()));
    // A server without TCP_NODELAY holds its next responses until these are acknowledged, which Linux delays by 40 ms.
    if (!listener_ && calls_.size() > 1) {
        const int enabled = 1;
        ::setsockopt(stream_.socket().native_handle(), IPPROTO_TCP, TCP_QUICKACK, &enabled, sizeof enabled);
    }
    const ssize_t result = nghttp2_session_mem_recv(session(), input_.data(), size);
    if (result < 0) return close(loss_reason(nghttp2_strerror(static_cast<int>(result))));
    const std::size_t max_queued_frames = 10'000 + 4 * calls_.size();
    if (nghttp2_session_get_outbound_queue_size(session()) > max_queued_frames) return close("the peer sends without reading");
    last_input_ = net::clock::now();
    if (phase_ == phase::established) deadline_ = no_deadline;
    if (size == input_.size() && size < max_read_bytes) input_.resize(2 * size);
    schedule();
    read();
}

std::string connection::loss_reason(std::string_view cause) const {
    if (phase_ != phase::greeting) return "the connection was lost: " + std::string(cause);
    return "the peer did not answer in HTTP/2 (" + std::string(cause) + "); check the port, and whether url needs https://";
}

void connection::process() {
    is_scheduled_ = false;
    try {
        dispatch();
        flush();
    } catch (const std::exception& error) {
        close(error.what());
        schedule();  // for the calls that remain woken
        throw;
    }
}

// Each event leaves its queue before its handler runs, because the handler may add events, throw, or abandon the connection.
void connection::dispatch() {
    while (!waiters_.empty() && (phase_ == phase::established || is_closed())) {
        const auto done = std::move(waiters_.back());
        waiters_.pop_back();
        done(is_closed() ? call_status{status_code::unavailable, close_reason_} : call_status{});
    }
    while (!woken_.empty()) {
        const auto target = std::move(woken_.front());
        woken_.pop_front();
        target->dispatch();
        if (target->is_done()) calls_.erase(target->id());
    }
}

void connection::flush() {
    constexpr std::size_t max_write_bytes = 96 << 10;
    const bool can_write = phase_ == phase::greeting || phase_ == phase::established;
    if (!can_write || !output_.empty()) return;
    while (output_.size() < max_write_bytes) {
        const std::uint8_t* bytes = nullptr;
        const ssize_t size = nghttp2_session_mem_send(session(), &bytes);
        if (size < 0) return close(loss_reason(nghttp2_strerror(static_cast<int>(size))));
        if (size == 0) break;
        output_ += hooks::text(bytes, static_cast<std::size_t>(size));
    }
    if (!output_.empty()) return write(0);
    if (nghttp2_session_want_read(session()) != 0) return;
    if (phase_ == phase::greeting) return close(loss_reason("protocol error"));
    linger();
}

void connection::write(std::size_t position) {
    const net::asio::const_buffer rest(output_.data() + position, output_.size() - position);
    stream_.async_write_some(rest, [self = shared_from_this(), position](const net::error_code& error, std::size_t size) {
        if (self->is_closed()) return;
        if (error) return self->linger();  // the input may still hold responses, or the cause
        if (position + size < self->output_.size()) return self->write(position + size);
        self->output_.clear();
        self->schedule();
    });
}

void connection::linger() {
    phase_ = phase::lingering;
    deadline_ = net::clock::now() + std::chrono::seconds(2);
    net::error_code ignored;
    stream_.socket().shutdown(net::tcp_socket::shutdown_send, ignored);
}

}  // namespace mqb::grpc
