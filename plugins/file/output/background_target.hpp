// Writes large batches on a thread of its own, so that the route can read the next ones meanwhile.
#pragma once

#include <condition_variable>
#include <deque>
#include <mutex>
#include <thread>

#include "target.hpp"

namespace mqb::file {

// A small batch is written at once, unless others are waiting: handing it over would cost more than writing it.
// The same holds for every batch if the process is limited to one CPU.
class background_target : public target {
public:
    background_target(const sdk::context& made, config chosen);
    ~background_target();
    background_target(const background_target&) = delete;
    background_target& operator=(const background_target&) = delete;

    sdk::status send(sdk::send_call& call);
    void cancel(std::uint64_t operation);

private:
    struct queued_send {
        sdk::operation<sdk::send_call> call;
        bool is_cancelled = false;
        bool follows_failure = false;
    };

    void write_queued();
    // False: a message has to be sent again.
    bool write(queued_send& one) noexcept;

    const bool can_overlap_;
    std::mutex mutex_;
    std::condition_variable changed_;
    std::deque<queued_send> queue_;
    bool is_writing_ = false, is_stopping_ = false;
    std::thread writer_;
};

}  // namespace mqb::file
