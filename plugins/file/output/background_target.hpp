// Writes on a thread of its own, so that the route can read the next batches meanwhile, and so that those share a sync.
#pragma once

#include <condition_variable>
#include <mutex>
#include <span>
#include <thread>
#include <vector>

#include "target.hpp"

namespace mqb::file {

// The thread works in rounds: it writes all waiting sends, commits them together, and completes them in order.
// A small batch that needs no commit is written at once, unless others are waiting: handing it over would cost more than writing it.
// The same holds for a large one if the process is limited to one CPU.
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
        sdk::status answer = sdk::status::cancelled;
    };

    bool has_many_files() const noexcept;
    void write_queued();
    std::vector<queued_send> take_round(std::unique_lock<std::mutex>& lock);
    // False: a message has to be sent again.
    bool run_round(std::span<queued_send> round);
    void write_each(std::span<queued_send> round);
    void write_merged(std::span<queued_send> round);
    sdk::status try_send(sdk::send_call& call) noexcept;
    void fail_round(std::span<queued_send> round, const shared_sync::failure& failed);

    const bool can_overlap_;
    const std::size_t send_window_;
    std::mutex mutex_;
    std::condition_variable changed_;
    std::vector<queued_send> queue_;
    bool is_writing_ = false, is_stopping_ = false;
    bool has_failed_round_ = false;  // the last one; only the thread uses it
    std::thread writer_;
};

}  // namespace mqb::file
