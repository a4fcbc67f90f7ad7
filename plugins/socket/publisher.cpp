#include "publisher.hpp"

#include "formats/framing/text_splitter.hpp"
#include "support/unsent_bytes.hpp"

namespace mqb::sockets {

publisher::publisher(const sdk::context& made, const config& settings)
    : sdk::broker::publisher(made, sdk::broker::settings{}), config_(settings), writer_(settings.framing()) {
    order_on_request(made, promise(settings));
}

// UDP can reorder datagrams.
sdk::promises publisher::promise(const config& settings) {
    sdk::promises promised;
    promised.concurrent().unconfirmed();
    if (!settings.url.starts_with("udp:")) promised.ordered().orders_on_request();
    return promised;
}

void publisher::open() {
    if (config_.address().has_datagrams)
        datagrams_ = open_socket(config_);
    else
        stream_ = connect_stream(host(), config_);
}

void publisher::close() noexcept {
    if (stream_ && !why_closed() && written_ == 0) linger();
    stream_.reset();
    datagrams_.close();
    buffer_.clear(0);
    records_.clear();
    buffer_start_ = written_ = 0;
    needs_room_ = has_input_ = false;
}

// Input for a closed socket resets the connection, which discards what the kernel has not sent. The peer's end throws.
void publisher::linger() noexcept try {
    stream_->shut_down();
    discard_input();
    if (!has_input_ && !stream_->has_tls()) return;
    const auto deadline = sdk::broker::clock::now() + std::chrono::seconds(2);
    while (sdk::broker::clock::now() < deadline) {
        pollfd input{stream_->descriptor(), POLLIN, 0};
        ::poll(&input, 1, 100);
        discard_input();
    }
} catch (const std::exception&) {}

void publisher::discard_input() {
    std::array<char, 16 << 10> discarded;
    if (stream_->read(discarded) > 0) has_input_ = true;
}

// Reading finds a closed connection, to which one more write would succeed.
void publisher::serve() {
    needs_room_ = false;
    if (!stream_) return;
    confirm_sent();  // first, because a peer may close as soon as it has read them
    discard_input();
}

pollfd publisher::watched() {
    if (!stream_) return {needs_room_ ? datagrams_.get() : -1, POLLOUT, 0};
    const bool has_output = needs_room_ || buffer_.size() != 0;
    return {stream_->descriptor(), static_cast<short>(has_output ? POLLIN | POLLOUT : POLLIN), 0};
}

void publisher::append_record(sdk::message_view message) {
    const std::string_view payload = message.text();
    if (payload.size() > config_.max_record_bytes)
        throw sdk::rejected(payload.size(), " bytes exceed max_message_bytes (", config_.max_record_bytes, ')');
    if (config_.fills_datagram()) {
        if (stream_) buffer_.append(sdk::join(payload.size(), ' '));
        buffer_.append(payload);
        return;
    }
    const std::string_view refusal = writer_.append(message, false, buffer_);
    if (!refusal.empty()) throw sdk::rejected(refusal);
}

bool publisher::publish(sdk::broker::ticket number, sdk::message_view message) {
    if (!stream_) return send_datagram(number, message);
    needs_room_ = buffer_.size() >= buffer_bytes;
    if (needs_room_) return false;
    append_record(message);
    records_.push_back({number, buffer_start_ + buffer_.size()});
    return true;
}

bool publisher::send_datagram(sdk::broker::ticket number, sdk::message_view message) {
    buffer_.clear(buffer_bytes);
    append_record(message);
    if (::send(datagrams_.get(), buffer_.text().data(), buffer_.size(), MSG_NOSIGNAL) >= 0) {
        confirmed(number);
        return true;
    }
    const int error = errno;
    if (error == EMSGSIZE) throw sdk::rejected(buffer_.size(), " bytes do not fit into a datagram; use tcp:// or unix://");
    if (error != EAGAIN) throw sdk::disconnected(config_.url, ": ", std::generic_category().message(error));
    needs_room_ = true;
    return false;
}

void publisher::flush() {
    if (!stream_) return;
    write_buffer();
    confirm_sent();
}

void publisher::write_buffer() {
    while (written_ < buffer_.size()) {
        const std::size_t size = stream_->write(buffer_.from(written_));
        if (size == 0) return;
        written_ += size;
    }
    buffer_start_ += std::exchange(written_, 0);
    buffer_.clear(buffer_bytes);
}

// With TLS, the unsent bytes are more than those of the records, which only delays a confirmation.
void publisher::confirm_sent() {
    if (records_.empty()) return;
    const std::size_t unsent = support::unsent_tcp_bytes(stream_->descriptor()).value_or(0);
    const std::size_t count = records_.size();
    for (; !records_.empty() && records_.front().end + unsent <= buffer_start_ + written_; records_.pop_front())
        confirmed(records_.front().number);
    if (unsent != 0) hurry(std::chrono::milliseconds(records_.size() != count ? 1 : 5));  // no event shows that the kernel has sent more
}

}  // namespace mqb::sockets
