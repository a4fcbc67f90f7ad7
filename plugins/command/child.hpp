// A running child as the input, the output and the step see it, whether it speaks plain lines or the protocol.
#pragma once

#include "config.hpp"

#include "payload/step_failure.hpp"

#include <mqb/sdk/context.hpp>
#include <mqb/sdk/message_id.hpp>
#include <mqb/sdk/metadata_writer.hpp>
#include <mqb/sdk/receive_call.hpp>

#include <algorithm>
#include <cstdlib>
#include <functional>
#include <memory>
#include <span>

namespace mqb::command {

// The bounds of one request or delivery. They leave a reply room to be larger.
inline constexpr std::uint32_t max_batch_messages = 4096;
inline std::uint64_t max_batch_bytes(const config& settings) {
    return std::clamp<std::uint64_t>(settings.max_message_bytes / 4, 1, 1 << 20);
}

// In `mqbridge test` and `try`, whose clock does not wait for a plugin's threads.
inline bool is_simulation() { return std::getenv("MQB_SIMULATION") != nullptr; }

// A message from a child.
struct record {
    std::optional<std::string> payload;           // none: a tombstone
    std::optional<sdk::metadata_block> metadata;  // none: a step keeps the original's
    sdk::message_id id{};                         // zero: the host makes one
    std::string error;                            // not empty: it becomes a dead letter
};

struct delivery {
    std::vector<record> records;  // one batch, unless it is empty
    bool is_end = false;          // after these records
};

enum class verdict { done, replaced, again, refused };

// Whose fault a step's verdict `again` is. An outage uses no attempt. The errand leaves nothing `unknown`.
enum class failure_origin : std::uint8_t { message, unknown, outage };

// What a child has made of one message. Only a step replaces it.
struct result {
    verdict kind = verdict::done;
    std::string error;
    std::vector<record> records;
    failure_origin origin = failure_origin::message;
    std::uint64_t backoff_ns = 0;  // of an outage
};

// The child ended, hung or answered nonsense while it had messages, so one of them may be the cause.
struct crash : sdk::failure {
    explicit crash(const std::string& text) : failure(sdk::status::disconnected, text) {}
};

// The program of a plain step had only the first message, and reported a failure. That needs no backoff if other messages pass.
struct failed_run : crash {
    using crash::crash;
};

struct launch {
    launch(const sdk::context& context, config from, role as, std::function<bool()> cancelled)
        : host(context.host()), settings(std::move(from)), part(as), route(context.route()), state_directory(context.directory()),
          drains(context.drains()), is_on_output(context.side() == MQB_SIDE_PUBLISHER), retries(context),
          shutdown_timeout(context.shutdown_timeout()), is_cancelled(std::move(cancelled)) {}

    sdk::host_ref host;
    config settings;
    role part;
    std::string route;
    std::string state_directory;
    bool drains;
    bool is_on_output;
    payload::retry_policy retries;
    std::chrono::milliseconds shutdown_timeout;
    std::function<bool()> is_cancelled;  // polled in every wait except that of receive(); all but lag() then throw status::cancelled
};

// Every function may block and throw sdk::failure, after which a child with a process is destroyed, which ends the process.
// Threads: one at a time. Signals are blocked, except in the destructor.
class child {
public:
    virtual ~child() = default;

    // Waits for about `slice` at most.
    virtual delivery receive(const sdk::receive_call& call, std::chrono::milliseconds slice) = 0;
    // Acknowledges the oldest unacknowledged batch, except for the messages at these indexes, which it rejects.
    virtual void acknowledge(std::span<const std::uint32_t> /*rejected*/) {}
    // The number of messages that receive() has yet to return. None if it is unknown, or if the wait is cancelled.
    virtual std::optional<std::uint64_t> lag() { return {}; }
    // For an output or a step. Returns the results of the first messages: at least one, and usually all.
    virtual std::vector<result> exchange(std::span<const mqb_message> messages) = 0;
    // For an output, when the route's input has ended. Returns why the run has failed, if it has.
    virtual std::string finish() { return {}; }
};

// The plan outlives the child.
std::unique_ptr<child> start_line_child(const launch& plan);
std::unique_ptr<child> start_protocol_child(const launch& plan);
std::unique_ptr<child> start_scheduled_source(const launch& plan);

inline std::unique_ptr<child> start_child(const launch& plan) {
    if (plan.settings.interval_ms || plan.settings.cron) return start_scheduled_source(plan);
    return plan.settings.protocol ? start_protocol_child(plan) : start_line_child(plan);
}

}  // namespace mqb::command
