// socket: one socket of libzmq, which sends and receives whole messages and never waits.
#pragma once

#include "shared_frame.hpp"

#include <mqb/sdk/broker/endpoint.hpp>

#include <zmq.h>

namespace mqb::zeromq {

using frame_views = std::span<const std::string_view>;

// A message that has come. Threads: one.
class frames {
public:
    frames() = default;
    frames(const frames&) = delete;
    ~frames() { clear(); }

    frame_views all() const noexcept { return views_; }  // until the next receive
    std::uint64_t bytes() const noexcept { return bytes_; }
    bool is_cut() const noexcept { return is_cut_; }  // all() has only the first ones
    // None unless `bytes` is one of all() and is large.
    std::optional<frame_reference> share(std::string_view bytes);

    static constexpr std::size_t most = 1024;

private:
    friend class socket;
    void clear() noexcept;

    std::unique_ptr<zmq_msg_t[]> parts_ =
        std::make_unique_for_overwrite<zmq_msg_t[]>(most + 1);  // a small one holds its bytes, so none may move
    std::vector<std::string_view> views_;
    std::uint64_t bytes_ = 0;
    bool is_cut_ = false;
};

// Threads: one. Errors: disconnected; of options bad_config.
class socket {
public:
    socket(void* context, int type);
    void* get() const noexcept { return handle_.get(); }

    void set(int option, std::string_view value);
    void set(int option, std::integral auto value) { set(option, {reinterpret_cast<const char*>(&value), sizeof value}); }
    int number(int option) const noexcept;

    // False: nothing is there. Frames beyond the limit are read and dropped.
    bool receive(frames& to, std::size_t most_bytes = SIZE_MAX);
    enum class outcome { sent, full, unroutable };
    // A frame that is `payload` may be shared with its owner. The others are copied. `last` may watch the last frame.
    outcome send(frame_views all, const mqb_buffer& payload = {}, watched_frame* last = nullptr);

private:
    sdk::broker::owned<void, zmq_close> handle_;
};

}  // namespace mqb::zeromq
