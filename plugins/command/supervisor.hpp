// Keeps the child of an output or a step, and finds a message that keeps killing a step's. For an output, the host does that.
#pragma once

#include "child.hpp"

#include <deque>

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

// After a crash, batches start at one message and double with each success. A message that was first in a crashed batch is a suspect,
// and is sent alone until it has a result. Invariants:
// - A suspect is refused only if it crashes alone, another message (the witness) passes, and it crashes again. Anything else is an
//   outage, whose backoff is the host's.
// - The exception is a step that may not repeat a message, and has had no new one for `witness_patience`. It refuses the suspects beside
//   which a message has passed. At the end of its input, it also refuses the last few without a witness, if an earlier one has passed.
// - A later message that serves as a witness is not sent again: its result is kept until its turn.
// - A message that has passed is repeated only for a pure step.
// Threads: one at a time.
class supervisor {
public:
    explicit supervisor(launch plan) : plan_(std::move(plan)) {}

    bool is_running() const noexcept { return child_ != nullptr; }
    void start();
    void stop() noexcept { child_.reset(); }

    // The first of the messages, at least one, that go into one request.
    std::span<const mqb_message> next_batch(std::span<const mqb_message> messages) const;
    // Returns the results of next_batch() of the first `count` messages, or of its beginning. The other messages can be witnesses.
    // `may_be_last`: unless more messages arrive soon, the route is meant to end after these.
    std::vector<result> exchange(std::span<const mqb_message> messages, std::size_t count, bool may_be_last);
    // One request without a search. It notes the messages that pass.
    std::vector<result> request(std::span<const mqb_message> batch);
    // The next exchange that begins with this message returns this result, without a request.
    void keep_result(const mqb_message& message, result made);
    // Tries some of them alone, and keeps their results. True: one has passed.
    bool passes_later(std::span<const mqb_message> later);
    // The next request has one message. Later ones grow again.
    void shorten_requests() noexcept { batch_limit_ = 1; }
    std::string finish() { return child_ ? child_->finish() : std::string(); }

private:
    struct suspect {
        std::size_t crashes = 0;         // while it was alone
        std::uint64_t passes = 0;        // `passes_` at the last of them
        std::uint64_t first_passes = 0;  // and at the first
    };
    struct early_result {
        sdk::message_id id;
        std::size_t content;  // messages can share an id
        result made;
    };

    // Returns the message's record from before this crash.
    suspect note_crash(const mqb_message& message, bool was_alone);
    result refuse(const mqb_message& message, const crash& error);
    result refuse_unless_chance(const mqb_message& message, const crash& error);
    // Nothing: the suspect keeps waiting for a witness.
    std::optional<result> end_waiting(const mqb_message& message, const crash& error, bool may_be_last);
    // The result of a suspect without a witness. Nothing: it is an outage.
    std::optional<result> make_way(const crash& error, std::size_t crashes, std::size_t waiting_messages) const;

    bool passes_witness(std::span<const mqb_message> later, std::size_t attempt);
    const mqb_message* choose_witness(std::span<const mqb_message> later) const;
    std::deque<early_result>::const_iterator find_early(const mqb_message& message) const;
    std::size_t crashes_of(const mqb_message& message) const;
    bool has_passed(const result& made) const;
    bool goes_around(const mqb_message& message) const;

    const launch plan_;
    std::unique_ptr<child> child_;
    std::size_t batch_limit_ = max_batch_messages;
    std::map<sdk::message_id, suspect> suspects_;
    std::deque<early_result> early_results_;
    std::uint64_t passes_ = 0;              // requests in which a message has passed
    std::size_t refusals_left_ = 0;         // that the last pass can justify
    std::size_t unwitnessed_refusals_ = 0;  // since the last pass
    std::chrono::steady_clock::time_point newest_suspect_at_;
    bool fails_at_random_ = false;
    message_copies last_passed_;  // at most one, and none unless it may be repeated
};

}  // namespace mqb::command
