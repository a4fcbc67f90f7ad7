#include "transport/stream_call.hpp"

#include "transport/connection.hpp"

namespace mqb::grpc {

nghttp2_nv header_field(std::string_view name, std::string_view value) noexcept {
    const auto bytes_of = [](std::string_view text) { return reinterpret_cast<std::uint8_t*>(const_cast<char*>(text.data())); };
    return {bytes_of(name), bytes_of(value), name.size(), value.size(), NGHTTP2_NV_FLAG_NONE};
}

stream_call::stream_call(connection& owner, std::int32_t id) : owner_(owner), input_(owner.options().max_receive_bytes), id_(id) {}

void stream_call::send(std::string_view message) {
    if (!is_open() || is_output_ended_ || is_stream_closed_) return;
    if (output_position_ > queued_bytes()) output_.erase(0, std::exchange(output_position_, 0));
    append_frame(output_, message, owner_.options().sends_gzip && !owner_.listener());
    wake_output();
}

void stream_call::close_send() {
    if (!is_open() || owner_.listener()) return;
    is_output_ended_ = true;
    wake_output();
}

void stream_call::finish(const call_status& status) {
    if (!is_open() || !owner_.listener()) return;
    final_code_ = std::to_string(static_cast<int>(status.code));
    final_message_ = encode_status_message(status.message);
    is_output_ended_ = true;
    wake_output();
    wake();
    release();
}

void stream_call::cancel() {
    if (!is_open()) return;
    if (!is_stream_closed_) nghttp2_submit_rst_stream(owner_.session(), NGHTTP2_FLAG_NONE, id_, NGHTTP2_CANCEL);
    wake();
    release();
}

void stream_call::resume() {
    if (std::exchange(is_paused_, false) && is_open()) wake();
}

void stream_call::release() {
    input_.discard();
    update_budget();
    handlers_.reset();
}

void stream_call::submit_request(const std::vector<nghttp2_nv>& headers, std::chrono::milliseconds timeout, call_handlers handlers) {
    *handlers_ = std::move(handlers);
    if (timeout.count() > 0) deadline_ = net::clock::now() + timeout;
    const nghttp2_data_provider body = connection::body_provider();
    id_ = nghttp2_submit_request(owner_.session(), nullptr, headers.data(), headers.size(), &body, nullptr);
    if (id_ < 0) throw std::bad_alloc();
}

bool stream_call::on_header(std::string_view name, std::string_view value) {
    constexpr std::size_t field_overhead = 32;
    header_bytes_ += name.size() + value.size() + field_overhead;
    if (header_bytes_ > max_header_bytes) {
        fail({status_code::resource_exhausted, "received more than 64 KiB of headers"});
        return false;
    }
    if (!is_accepted_) headers_.emplace_back(name, value);
    return true;
}

void stream_call::on_headers_end() {
    if (header(":status").starts_with('1')) return headers_.clear();
    if (std::exchange(has_headers_, true)) return;
    input_.set_encoding(header("grpc-encoding"));
    if (owner_.listener()) return wake();
    const bool is_grpc = header(":status") == "200" && has_grpc_content_type();
    if (!is_grpc && header("grpc-status").empty()) fail(status_of_http(header(":status")));
}

void stream_call::on_data(std::string_view bytes) {
    if (!is_open() || outcome_) return;
    const listener_state* const listener = owner_.listener();
    if (listener && listener->input_bytes + bytes.size() > listener->max_input_bytes)
        return fail({status_code::unavailable, "the server holds too many unread messages; try again later"});
    input_.append(bytes);
    unreturned_window_ += bytes.size();
    update_budget();
    wake();
}

void stream_call::on_input_end() {
    is_input_ended_ = true;
    if (owner_.listener()) {
        is_half_close_due_ = true;
    } else if (!outcome_) {
        const std::string_view code = header("grpc-status");
        outcome_ = code.empty() ? status_of_http(header(":status")) : parse_status(code, header("grpc-message"));
    }
    wake();
}

void stream_call::on_stream_close(status_code code, std::string_view reason) {
    is_stream_closed_ = true;
    if (is_open() && !outcome_) outcome_ = call_status{code, std::string(reason)};
    wake();
}

ssize_t stream_call::on_output_room(std::uint8_t* buffer, std::size_t room, std::uint32_t& flags) {
    const std::size_t size = output_.copy(reinterpret_cast<char*>(buffer), room, output_position_);
    output_position_ += size;
    if (queued_bytes() > 0) return static_cast<ssize_t>(size);
    std::string().swap(output_);
    output_position_ = 0;
    if (size > 0 && is_open() && handlers_->on_drained) {
        is_drain_due_ = true;
        wake();
    }
    if (!is_output_ended_) {
        is_output_deferred_ = size == 0;
        return is_output_deferred_ ? ssize_t{NGHTTP2_ERR_DEFERRED} : static_cast<ssize_t>(size);
    }
    flags |= NGHTTP2_DATA_FLAG_EOF;
    if (owner_.listener()) {
        flags |= NGHTTP2_DATA_FLAG_NO_END_STREAM;
        const std::array trailers{header_field("grpc-status", final_code_), header_field("grpc-message", final_message_)};
        if (nghttp2_submit_trailer(owner_.session(), id_, trailers.data(), final_message_.empty() ? 1 : 2) != 0) throw std::bad_alloc();
    }
    return static_cast<ssize_t>(size);
}

void stream_call::dispatch() {
    is_woken_ = false;
    const bool is_server = owner_.listener() != nullptr;
    const bool is_aborted = is_server && outcome_;
    const auto handlers = handlers_;  // a handler may end the call
    try {
        if (is_open() && !is_aborted) {
            if (is_server && !is_accepted_) accept();
            deliver(*handlers);
        }
    } catch (const std::exception& error) {
        const auto* const framing = dynamic_cast<const framing_error*>(&error);
        outcome_ = call_status{framing ? framing->code : status_code::internal, error.what()};
        input_.discard();
    }
    if (is_open() && outcome_ && (is_server || !is_paused_)) report_outcome(*handlers);
    if (is_server && has_headers_ && !has_response_ && !is_stream_closed_) submit_response();
    input_.trim();
    update_budget();
}

void stream_call::accept() {
    is_accepted_ = true;
    if (header(":method") != "POST" || !has_grpc_content_type()) {
        const nghttp2_nv status = header_field(":status", "415");
        nghttp2_submit_response(owner_.session(), id_, &status, 1, nullptr);
        has_response_ = true;
        return release();
    }
    call_handlers handlers = owner_.listener()->events.on_call(shared_from_this(), header(":path"), headers_);
    if (is_open()) *handlers_ = std::move(handlers);
    header_list().swap(headers_);
}

void stream_call::deliver(const call_handlers& handlers) {
    if (std::exchange(is_drain_due_, false) && is_open() && queued_bytes() == 0) handlers.on_drained();
    while (is_open() && !is_paused_) {
        const auto message = input_.next();
        if (!message) break;
        if (owner_.listener()) deadline_ = time_point::max();
        if (handlers.on_message) handlers.on_message(*message);
    }
    if (!is_open() || is_paused_) return;
    if (!is_input_ended_) {
        nghttp2_session_consume_stream(owner_.session(), id_, std::exchange(unreturned_window_, 0));
        return;
    }
    const bool has_failed = outcome_ && !outcome_->is_ok();
    if (input_.unread_bytes() > 0 && !has_failed) throw framing_error(status_code::internal, "the stream ended inside a message");
    if (std::exchange(is_half_close_due_, false) && handlers.on_half_close) handlers.on_half_close();
}

void stream_call::report_outcome(const call_handlers& handlers) {
    const call_status& status = outcome_.value();
    if (is_stream_closed_)
        release();
    else if (owner_.listener())
        finish(status);
    else
        cancel();
    if (handlers.on_close) handlers.on_close(status);
}

// Clients of a streaming method wait for the headers, so these do not wait for the first message.
void stream_call::submit_response() {
    has_response_ = true;
    std::vector headers{header_field(":status", "200"), header_field("content-type", "application/grpc"),
                        header_field("grpc-accept-encoding", "identity,gzip")};
    const bool has_only_trailers = is_output_ended_ && queued_bytes() == 0;
    if (has_only_trailers) {
        headers.push_back(header_field("grpc-status", final_code_));
        headers.push_back(header_field("grpc-message", final_message_));
    }
    const nghttp2_data_provider body = connection::body_provider();
    if (nghttp2_submit_response(owner_.session(), id_, headers.data(), headers.size(), has_only_trailers ? nullptr : &body) != 0)
        throw std::bad_alloc();
}

void stream_call::tick(time_point now) {
    if (!is_open() || outcome_) return;
    if (!owner_.listener()) {
        if (now < deadline_) return;
        owner_.retire();  // it may be dead
        return fail({status_code::deadline_exceeded, "the server did not answer in time"});
    }
    if (is_paused_ || input_.unread_bytes() == 0)
        deadline_ = time_point::max();
    else if (deadline_ == time_point::max())
        deadline_ = now + std::chrono::seconds(30);
    else if (now > deadline_ + net::time_allowed_for(input_.unread_bytes()))
        fail({status_code::deadline_exceeded, "a message arrived too slowly"});
}

std::string_view stream_call::header(std::string_view name) const noexcept {
    for (auto field = headers_.rbegin(); field != headers_.rend(); ++field)
        if (field->first == name) return field->second;
    return {};
}

bool stream_call::has_grpc_content_type() const noexcept {
    std::string_view type = header("content-type");
    type = type.substr(0, type.find(';'));
    return type == "application/grpc" || type == "application/grpc+proto";
}

void stream_call::wake() {
    if (!std::exchange(is_woken_, true)) owner_.wake(shared_from_this());
}

void stream_call::wake_output() {
    if (std::exchange(is_output_deferred_, false)) nghttp2_session_resume_data(owner_.session(), id_);
    owner_.schedule();
}

void stream_call::fail(call_status status) {
    if (!outcome_) outcome_ = std::move(status);
    wake();
}

void stream_call::update_budget() noexcept {
    listener_state* const listener = owner_.listener();
    if (!listener) return;
    listener->input_bytes -= budgeted_bytes_;
    budgeted_bytes_ = input_.unread_bytes();
    listener->input_bytes += budgeted_bytes_;
}

}  // namespace mqb::grpc
