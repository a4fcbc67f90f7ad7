// A call on its HTTP/2 stream. Private to the transport.
#pragma once

#include "transport/call.hpp"
#include "transport/framing.hpp"

#include <nghttp2/nghttp2.h>

namespace mqb::grpc {

class connection;

// Invariants:
// - The on_ functions run inside nghttp2, and only record an event. Handlers run in dispatch() alone.
// - The call is open while it has handlers. It uses its connection only until it is done, which is also when the connection releases it.
// - The first outcome stands. A client delivers the complete messages that precede it; on a server it is an abort, which discards them.
// - The peer gets its window back only when all complete messages have been delivered.
class stream_call final : public call, public std::enable_shared_from_this<stream_call> {
public:
    using time_point = std::chrono::steady_clock::time_point;

    stream_call(connection& owner, std::int32_t id);

    void send(std::string_view message) override;
    std::size_t queued_bytes() const noexcept override { return output_.size() - output_position_; }
    void close_send() override;
    void finish(const call_status& status) override;
    void cancel() override;
    void pause() override { is_paused_ = true; }
    void resume() override;
    bool is_open() const noexcept override { return handlers_ != nullptr; }

    std::int32_t id() const noexcept { return id_; }
    bool is_done() const noexcept { return !is_open() && is_stream_closed_; }
    bool has_pending_output() const noexcept { return !is_stream_closed_ && (queued_bytes() > 0 || is_output_ended_); }

    void submit_request(const std::vector<nghttp2_nv>& headers, std::chrono::milliseconds timeout, call_handlers handlers);
    // False if the headers are too large.
    bool on_header(std::string_view name, std::string_view value);
    void on_headers_end();
    void on_data(std::string_view bytes);
    void on_input_end();
    void on_stream_close(status_code code, std::string_view reason);
    ssize_t on_output_room(std::uint8_t* buffer, std::size_t room, std::uint32_t& flags);

    void dispatch();
    void tick(time_point now);
    // Ends the call without running a handler or sending anything.
    void release();

private:
    std::string_view header(std::string_view name) const noexcept;
    bool has_grpc_content_type() const noexcept;
    void wake();
    void wake_output();
    void fail(call_status status);
    void accept();
    void deliver(const call_handlers& handlers);
    void report_outcome(const call_handlers& handlers);
    void submit_response();
    void update_budget() noexcept;

    connection& owner_;
    std::shared_ptr<call_handlers> handlers_ = std::make_shared<call_handlers>();
    header_list headers_;
    frame_reader input_;
    std::string output_;
    std::string final_code_, final_message_;  // a server's trailers
    std::optional<call_status> outcome_;
    time_point deadline_ = time_point::max();  // client: of the call; server: of an incomplete message
    std::size_t output_position_ = 0, header_bytes_ = 0, unreturned_window_ = 0, budgeted_bytes_ = 0;
    std::int32_t id_;
    bool has_headers_ = false, is_accepted_ = false, has_response_ = false;
    bool is_input_ended_ = false, is_output_ended_ = false, is_output_deferred_ = false, is_stream_closed_ = false;
    bool is_paused_ = false, is_woken_ = false, is_drain_due_ = false, is_half_close_due_ = false;
};

// Refers to both strings.
nghttp2_nv header_field(std::string_view name, std::string_view value) noexcept;

}  // namespace mqb::grpc
