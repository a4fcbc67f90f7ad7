// connection_frames: what crosses a connection once it is set up.
#include "connection.hpp"

#include <linux/sock_diag.h>
#include <netinet/in.h>
#include <netinet/tcp.h>

namespace mqb::amqp {

namespace {

constexpr std::uint64_t max_reserved_bytes = 16 << 20;  // for a body that is only announced

template <class Method>
const Method& as(const amqp_method_t& method) {
    return *static_cast<const Method*>(method.decoded);
}

// Of channel or connection.
sdk::failure closed_by_broker(const std::string& address, const auto& close) {
    const bool is_final = close.reply_code == AMQP_ACCESS_REFUSED || close.reply_code == AMQP_NOT_ALLOWED;
    const auto method = static_cast<amqp_method_number_t>(close.class_id) << 16 | close.method_id;
    const std::string_view text = view_of(close.reply_text);
    return {is_final ? sdk::status::bad_config : sdk::status::disconnected,
            sdk::join(address, ": ", close.reply_code, ' ', text, permission_hint(method, text))};
}

}  // namespace

std::string_view permission_hint(amqp_method_number_t method, std::string_view text) noexcept {
    if (!text.starts_with("ACCESS_REFUSED - access to ")) return {};
    if (method == AMQP_BASIC_PUBLISH_METHOD) return "; publishing needs the write permission";
    if (method == AMQP_BASIC_CONSUME_METHOD) return "; consuming needs the read permission";
    return {};
}

incoming* connection::next() {
    for (;;) {
        amqp_maybe_release_buffers(get());
        amqp_frame_t frame;
        const bool checks_heartbeats = heartbeat_.is_due(std::chrono::seconds(1));
        if (checks_heartbeats) send_heartbeat();
        // The library misses the heartbeats of the broker only in a call that waits.
        const timeval wait{0, checks_heartbeats ? 1 : 0};
        const int status = amqp_simple_wait_frame_noblock(get(), &frame, &wait);
        if (status == AMQP_STATUS_TIMEOUT) return nullptr;
        require(status);
        if (frame.channel == side_channel) continue;
        if (frame.frame_type == AMQP_FRAME_METHOD) {
            if (take_method(frame.payload.method)) return &next_;
            continue;
        }
        if (frame.frame_type == AMQP_FRAME_HEADER) {
            const auto& header = frame.payload.properties;
            if (header.class_id != AMQP_BASIC_CLASS) require(AMQP_STATUS_UNKNOWN_CLASS);
            read_properties(*static_cast<const amqp_basic_properties_t*>(header.decoded), header.raw.len, host_, next_.head, left_out_);
            body_size_ = header.body_size;
            next_.body.reserve(std::min(body_size_, max_reserved_bytes));
        } else {
            next_.body += view_of(frame.payload.body_fragment);
        }
        if (next_.body.size() >= body_size_) return &next_;
    }
}

// True: it is whole, without properties and body.
bool connection::take_method(const amqp_method_t& method) {
    const auto begin = [&](incoming::kind what, std::uint64_t tag, bool is_multiple) {
        next_ = {what, tag, is_multiple, false, {}, 0, {}, {}};
    };
    switch (method.id) {
        case AMQP_BASIC_ACK_METHOD:
            return begin(incoming::kind::ack, as<amqp_basic_ack_t>(method).delivery_tag, as<amqp_basic_ack_t>(method).multiple), true;
        case AMQP_BASIC_NACK_METHOD:
            return begin(incoming::kind::nack, as<amqp_basic_nack_t>(method).delivery_tag, as<amqp_basic_nack_t>(method).multiple), true;
        case AMQP_BASIC_DELIVER_METHOD: {
            const auto& of = as<amqp_basic_deliver_t>(method);
            begin(incoming::kind::delivery, of.delivery_tag, false);
            next_.is_redelivered = of.redelivered;
            next_.exchange = view_of(of.exchange);
            next_.routing_key = view_of(of.routing_key);
            if (const std::string_view tag = view_of(of.consumer_tag); tag.starts_with(consumer_tag_prefix))
                next_.consumer = broker::number_in<std::uint32_t>(tag.substr(consumer_tag_prefix.size())).value_or(0);
            if (config_.source_metadata)
                next_.head.any("mqb.src.amqp_routing_key", view_of(of.routing_key))
                    .any(broker::keys::origin, view_of(of.routing_key))
                    .any("mqb.src.amqp_exchange", view_of(of.exchange))
                    .number("mqb.src.amqp_delivery_tag", static_cast<std::int64_t>(of.delivery_tag))
                    .flag("mqb.src.amqp_redelivered", of.redelivered != 0);
            return false;
        }
        case AMQP_BASIC_RETURN_METHOD: {
            const auto& of = as<amqp_basic_return_t>(method);
            begin(incoming::kind::returned, 0, false);
            next_.returned_from = hash_of_destination(view_of(of.exchange), view_of(of.routing_key));
            next_.why = sdk::join(of.reply_code, ' ', view_of(of.reply_text), ": exchange \"", view_of(of.exchange), "\", routing key \"",
                                  view_of(of.routing_key), '"');
            return false;
        }
        case AMQP_QUEUE_DECLARE_OK_METHOD:
            counts_ = {as<amqp_queue_declare_ok_t>(method).message_count, as<amqp_queue_declare_ok_t>(method).consumer_count};
            --pending_counts_;
            return false;
        case AMQP_CONNECTION_BLOCKED_METHOD:
            host_.reconnecting(sdk::join(address_, " blocks publishers: ", view_of(as<amqp_connection_blocked_t>(method).reason)));
            return is_blocked_ = true, false;
        case AMQP_CONNECTION_UNBLOCKED_METHOD: return host_.connected(), is_blocked_ = false;
        case AMQP_BASIC_CANCEL_METHOD:
            throw consumer_cancelled(
                sdk::join(address_, " has cancelled the consumer of the queue \"", config_.queue,
                          "\": the queue was deleted or is unavailable, or a message has reached the consumer timeout"));
        case AMQP_CONNECTION_CLOSE_METHOD: throw closed_by_broker(address_, as<amqp_connection_close_t>(method));
        case AMQP_CHANNEL_CLOSE_METHOD: {
            constexpr std::string_view before_limit = "max size ";
            const std::string_view text = view_of(as<amqp_channel_close_t>(method).reply_text);
            if (const std::size_t at = text.rfind(before_limit); at != text.npos)
                next_size_limit_ = broker::number_in<std::uint64_t>(text.substr(at + before_limit.size())).value_or(UINT64_MAX);
            throw closed_by_broker(address_, as<amqp_channel_close_t>(method));
        }
        default: return false;
    }
}

void connection::request_counts(std::string_view queue) {
    amqp_queue_declare_t request{};
    request.queue = bytes_of(queue);
    request.passive = true;
    require(amqp_send_method(get(), channel, AMQP_QUEUE_DECLARE_METHOD, &request));
    ++pending_counts_;
}

// A heartbeat leaves a little early if the thread is awake, so one wake-up usually serves both directions. Pending input may be the
// broker's reason for closing, so a failed write is left for the read to report.
void connection::send_heartbeat() {
    const std::chrono::milliseconds interval = std::chrono::seconds(amqp_get_heartbeat(get()));
    if (interval.count() == 0) return;
    pollfd ready{socket_, POLLOUT, 0};
    ::poll(&ready, 1, 0);
    const amqp_frame_t beat{AMQP_FRAME_HEARTBEAT, 0, {}};
    if ((ready.revents & POLLOUT) != 0 && beat_sent_.is_due(interval * 3 / 4)) amqp_send_frame(get(), &beat);
}

broker::clock::time_point connection::next_heartbeat() const noexcept {
    constexpr std::chrono::milliseconds slack{100};  // lets the broker's heartbeat come first
    const std::chrono::seconds interval(socket_ < 0 ? 0 : amqp_get_heartbeat(get()));
    if (interval.count() == 0) return broker::clock::time_point::max();
    tcp_info traffic{};  // the library hides the broker's heartbeats
    socklen_t size = sizeof traffic;
    if (::getsockopt(socket_, IPPROTO_TCP, TCP_INFO, &traffic, &size) != 0) return {};
    const auto heard_at = broker::clock::now() - std::chrono::milliseconds(traffic.tcpi_last_data_recv);
    return std::min(beat_sent_.due_at(interval), heard_at + 2 * interval) + slack;
}

void connection::keep_alive() {
    const amqp_frame_t beat{AMQP_FRAME_HEARTBEAT, 0, {}};
    if (heartbeat_.is_due(std::chrono::milliseconds(500))) require(amqp_send_frame(get(), &beat));
}

bool connection::can_write_at_once(std::size_t bytes) const noexcept {
    constexpr std::size_t overhead = 16 << 10;  // of AMQP, TLS and the kernel
    std::uint32_t memory[SK_MEMINFO_VARS] = {};
    socklen_t size = sizeof memory;
    if (::getsockopt(socket_, SOL_SOCKET, SO_MEMINFO, memory, &size) != 0) return false;
    return memory[SK_MEMINFO_WMEM_QUEUED] + bytes + overhead <= memory[SK_MEMINFO_SNDBUF];
}

// The library writes each frame by itself.
void connection::cork(bool is_on) noexcept {
    const int value = is_on;
    if (std::exchange(is_corked_, is_on) != is_on) ::setsockopt(socket_, IPPROTO_TCP, TCP_CORK, &value, sizeof value);
}

void connection::publish(std::string_view exchange, std::string_view key, bool is_mandatory, sdk::message_view message,
                         const broker::addressing* address) {
    if (key.size() > 255) throw sdk::rejected("a routing key has at most 255 bytes");
    if (message.payload().size() > size_limit_)
        throw sdk::rejected(message.payload().size(), " bytes exceed the broker's max_message_size (", size_limit_, ')');
    amqp_basic_properties_t& properties = writer_.of(message, address);
    const std::size_t max_size = static_cast<std::size_t>(amqp_get_frame_max(get())) - 20;  // the head and the end of the frame
    if (!properties_buffer_) properties_buffer_ = std::make_unique_for_overwrite<char[]>(max_size);
    if (amqp_encode_properties(AMQP_BASIC_CLASS, &properties, {max_size, properties_buffer_.get()}) < 0)
        throw sdk::rejected("its headers exceed the frame size of ", max_size, " bytes");
    cork(true);
    require(
        amqp_basic_publish(get(), channel, bytes_of(exchange), bytes_of(key), is_mandatory, false, &properties, bytes_of(message.text())));
}

void connection::acknowledge(std::uint64_t tag, bool and_earlier) {
    if (!and_earlier) cork(true);
    require(amqp_basic_ack(get(), channel, tag, and_earlier));
}

void connection::reject(std::uint64_t tag) {
    cork(true);
    require(amqp_basic_reject(get(), channel, tag, false));
}

// From RabbitMQ 4.3 on, only basic.reject counts against a quorum queue's delivery limit. basic.nack is an extension of the protocol.
void connection::requeue(std::uint64_t tag) {
    cork(true);
    const bool has_nack = capability("basic.nack").value_or(false);
    require(has_nack ? amqp_basic_nack(get(), channel, tag, false, true) : amqp_basic_reject(get(), channel, tag, true));
}

}  // namespace mqb::amqp
