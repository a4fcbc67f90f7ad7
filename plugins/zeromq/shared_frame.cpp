#include "shared_frame.hpp"

#include <cerrno>
#include <cstdint>

namespace mqb::zeromq {

namespace {

void release_owner(void* /*data*/, void* hint) {
    auto* const owner = static_cast<mqb_owner*>(hint);
    owner->release(owner);
}

// With ws://, libzmq masks a frame in place unless the frame has ever had a second reference.
void mark_shared(zmq_msg_t& frame) noexcept { const frame_reference second(frame); }

void release_watched(void* /*data*/, void* hint) {
    auto* const watched = static_cast<watched_frame*>(hint);
    if (watched->owner != nullptr) watched->owner->release(watched->owner);
    watched->is_released_by_sender = watched->sender == std::this_thread::get_id();
    watched->is_released.store(true, std::memory_order_release);
}

int send_or_close(void* socket, zmq_msg_t& frame, int flags) noexcept {
    const int result = zmq_msg_send(&frame, socket, flags);
    if (result >= 0) return result;
    const int error = errno;
    zmq_msg_close(&frame);
    errno = error;
    return result;
}

}  // namespace

bool is_worth_sharing(const mqb_buffer& payload) noexcept {
    return payload.size >= min_shared_size && payload.owner != nullptr && payload.owner->total_size <= 2 * payload.size;
}

int send_shared(void* socket, const mqb_buffer& payload, int flags) noexcept {
    zmq_msg_t frame;
    if (zmq_msg_init_data(&frame, const_cast<std::uint8_t*>(payload.data), payload.size, release_owner, payload.owner) != 0) return -1;
    payload.owner->retain(payload.owner);
    mark_shared(frame);
    return send_or_close(socket, frame, flags);
}

int send_watched(void* socket, std::string_view bytes, mqb_owner* owner, watched_frame& watched, int flags) {
    watched.owner = owner;
    watched.sender = std::this_thread::get_id();
    watched.is_released.store(false, std::memory_order_relaxed);
    if (owner == nullptr) bytes = watched.copy.assign(bytes);
    zmq_msg_t frame;
    if (zmq_msg_init_data(&frame, const_cast<char*>(bytes.data()), bytes.size(), release_watched, &watched) != 0) return -1;
    if (owner != nullptr) {
        owner->retain(owner);
        mark_shared(frame);
    }
    return send_or_close(socket, frame, flags);
}

}  // namespace mqb::zeromq
