// Keeps the child of an output or a step, and finds a message that keeps killing it.
#pragma once

#include "child.hpp"

namespace mqb::command {

// Copies of messages, which outlive their batch.
class message_copies {
public:
    void assign(std::span<const mqb_message> originals);
    std::span<const mqb_message> all() const noexcept { return messages_; }

private:
    std::vector<mqb_message> messages_;
    std::string bytes_;
};

// After a crash, batches start at one message and double with each success. The first message of the crashed batch is a suspect, and
// is sent alone until it has a result. It is refused if it crashes alone, another message (the witness) passes, and it crashes again.
// Anything else is an outage, whose backoff is the host's. Threads: one at a time.
class supervisor {
public:
    explicit supervisor(launch plan) : plan_(std::move(plan)) {}

    bool is_running() const noexcept { return child_ != nullptr; }
    void start();
    void stop() noexcept { child_.reset(); }

    // The first of the messages, at least one, that go into one request.
    std::span<const mqb_message> next_batch(std::span<const mqb_message> messages) const;
    // Returns the results of next_batch() or of its beginning. The other messages can be witnesses.
    std::vector<result> exchange(std::span<const mqb_message> messages);
    std::string finish() { return child_ ? child_->finish() : std::string(); }

private:
    std::vector<result> request(std::span<const mqb_message> batch);
    bool passes_witness(std::span<const mqb_message> later, std::size_t attempt);
    bool has_passed(const result& made) const;

    const launch plan_;
    std::unique_ptr<child> child_;
    std::size_t batch_limit_ = max_batch_messages;
    std::map<sdk::message_id, std::size_t> suspects_;  // with their crashes
    message_copies last_passed_;                       // at most one
};

}  // namespace mqb::command
