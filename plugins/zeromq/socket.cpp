#include "socket.hpp"

namespace mqb::zeromq {

namespace {

bool is_same_memory(std::string_view left, std::string_view right) noexcept {
    return left.data() == right.data() && left.size() == right.size();
}

int send_frame(void* socket, std::string_view frame, const mqb_buffer& payload, watched_frame* watched, int flags) {
    const bool is_shared = is_worth_sharing(payload) && is_same_memory(frame, sdk::view(payload));
    if (watched != nullptr) return send_watched(socket, frame, is_shared ? payload.owner : nullptr, *watched, flags);
    return is_shared ? send_shared(socket, payload, flags) : zmq_send(socket, frame.data(), frame.size(), flags);
}

}  // namespace

std::optional<frame_reference> frames::share(std::string_view bytes) {
    if (bytes.size() < min_shared_size) return std::nullopt;
    for (std::size_t i = 0; i < views_.size(); ++i)
        if (is_same_memory(views_[i], bytes)) return frame_reference(parts_[i]);
    return std::nullopt;
}

void frames::clear() noexcept {
    for (std::size_t i = 0; i < views_.size(); ++i) zmq_msg_close(&parts_[i]);
    views_.clear();
    bytes_ = 0;
    is_cut_ = false;
}

socket::socket(void* context, int type) : handle_(zmq_socket(context, type)) {
    if (!handle_) throw sdk::disconnected("cannot create a socket: ", zmq_strerror(errno));
    set(ZMQ_LINGER, 0);
}

void socket::set(int option, std::string_view value) {
    if (zmq_setsockopt(get(), option, value.data(), value.size()) != 0)
        throw sdk::bad_config("libzmq rejects the socket option ", option, ": ", zmq_strerror(errno));
}

int socket::number(int option) const noexcept {
    int value = 0;
    std::size_t size = sizeof value;
    zmq_getsockopt(get(), option, &value, &size);
    return value;
}

// All frames of a message are there once its first one is.
bool socket::receive(frames& to, std::size_t most_bytes) {
    to.clear();
    for (bool has_more = true; has_more;) {
        zmq_msg_t* const part = &to.parts_[to.views_.size()];
        zmq_msg_init(part);
        if (zmq_msg_recv(part, get(), ZMQ_DONTWAIT) < 0) {
            if (errno == EINTR) continue;
            if (errno == EAGAIN) return false;
            throw sdk::disconnected("cannot receive: ", zmq_strerror(errno));
        }
        const std::string_view bytes(static_cast<const char*>(zmq_msg_data(part)), zmq_msg_size(part));
        has_more = zmq_msg_more(part) != 0;
        to.bytes_ += bytes.size();
        to.is_cut_ = to.bytes_ > most_bytes || to.views_.size() == frames::most;
        to.is_cut_ ? void(zmq_msg_close(part)) : to.views_.push_back(bytes);
    }
    return true;
}

socket::outcome socket::send(frame_views all, const mqb_buffer& payload, watched_frame* last) {
    for (std::size_t i = 0; i < all.size(); ++i) {
        const bool is_last = i + 1 == all.size();
        while (send_frame(get(), all[i], payload, is_last ? last : nullptr, ZMQ_DONTWAIT | (is_last ? 0 : ZMQ_SNDMORE)) < 0) {
            if (errno == EINTR) continue;
            if (i == 0 && errno == EAGAIN) return outcome::full;
            if (i == 0 && errno == EHOSTUNREACH) return outcome::unroutable;
            if (errno != EAGAIN) throw sdk::disconnected("cannot send: ", zmq_strerror(errno));
            // The peer has gone between two frames. The library drops what follows up to a last frame, which must not be of the next message.
            if (!is_last) zmq_send(get(), "", 0, ZMQ_DONTWAIT);
            return outcome::full;
        }
    }
    return outcome::sent;
}

}  // namespace mqb::zeromq
