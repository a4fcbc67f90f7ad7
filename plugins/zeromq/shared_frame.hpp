// Lets libzmq and the host hold the same bytes, so that a large payload is not copied. Threads: [any].
#pragma once

#include <mqb/message.h>

#include <zmq.h>
#include <atomic>
#include <cstddef>
#include <string>
#include <string_view>
#include <thread>

namespace mqb::zeromq {

// libzmq allocates a frame of this size separately. A smaller one may be part of its read buffer.
inline constexpr std::size_t min_shared_size = 8 << 10;

// Keeps the bytes of a received frame of at least that size in place.
class frame_reference {
public:
    explicit frame_reference(zmq_msg_t& frame) noexcept {
        zmq_msg_init(&frame_);
        zmq_msg_copy(&frame_, &frame);  // only counts a reference
    }
    frame_reference(frame_reference&& other) noexcept {
        zmq_msg_init(&frame_);
        zmq_msg_move(&frame_, &other.frame_);
    }
    ~frame_reference() { zmq_msg_close(&frame_); }

private:
    zmq_msg_t frame_{};
};

// False for a small part of a large block, all of which would stay in memory while the frame is queued.
bool is_worth_sharing(const mqb_buffer& payload) noexcept;
// Like zmq_send. The payload has an owner, of which libzmq holds a count until it has written or dropped the frame.
int send_shared(void* socket, const mqb_buffer& payload, int flags) noexcept;

// A frame that shows when libzmq is done with it. It must stay in place until then.
struct watched_frame {
    std::string copy;
    mqb_owner* owner = nullptr;  // instead of the copy
    std::thread::id sender;
    bool is_released_by_sender = false;  // and so was never written; valid after is_released
    std::atomic<bool> is_released{false};
};

// Like zmq_send. `owner` is that of `bytes` if they are to be shared, and otherwise null.
int send_watched(void* socket, std::string_view bytes, mqb_owner* owner, watched_frame& watched, int flags);

}  // namespace mqb::zeromq
