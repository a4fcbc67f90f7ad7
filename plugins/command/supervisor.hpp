// Keeps the child of an output or a step, and finds a message that keeps killing it.
#pragma once

#include "child.hpp"

namespace mqb::command {

// After a crash, batches start at one message and double with each success. The first message of the crashed batch is a suspect, and
// is sent alone until it has a result. Only a crash with a message alone counts against it. The backoff is the host's.
// Threads: one at a time.
class supervisor {
public:
    explicit supervisor(launch plan) : plan_(std::move(plan)) {}

    bool is_running() const noexcept { return child_ != nullptr; }
    void start();
    void stop() noexcept { child_.reset(); }

    // The first of the messages, at least one, that go into one request.
    std::span<const mqb_message> next_batch(std::span<const mqb_message> messages) const;
    // The child must be running. It has stopped after an exception, and after a message's last crash.
    std::vector<result> exchange(std::span<const mqb_message> batch);
    std::string finish() { return child_ ? child_->finish() : std::string(); }

private:
    const launch plan_;
    std::unique_ptr<child> child_;
    std::size_t batch_limit_ = max_batch_messages;
    std::map<sdk::message_id, int> suspects_;  // with their crashes
};

}  // namespace mqb::command
