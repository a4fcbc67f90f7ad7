// What the output of a plugin format writes to: one file, a series of files, or a file that grows.
#pragma once

#include <atomic>
#include <chrono>

#include <mqb/sdk/send_call.hpp>

#include "config.hpp"
#include "file_bytes.hpp"

namespace mqb::file::whole {

using steady_time = std::chrono::steady_clock::time_point;

struct output_context {
    output_context(const sdk::context& context, config options);

    // Refuses a message that exceeds max_message_bytes, and returns whether it did.
    bool refuse_oversized(const sdk::send_call& call, std::uint32_t index) const;
    // Brings the name of a finished file to the disk, if that is wanted.
    void sync_name(const std::string& path) const;

    const config settings;
    const sdk::host_ref host;
    const std::unique_ptr<format> file_format;
    const bool has_end;        // the route ends with its input
    const bool is_one_shot;    // it also keeps no position, so another run starts again
    const bool syncs;          // a finished file
    const bool syncs_batches;  // also what an unfinished one gets
    bool has_input_ended = false;
    std::atomic<bool> is_cancelled = false;  // of the running call
};

inline void refuse_record(const sdk::send_call& call, std::uint32_t index, std::string_view path, std::string_view reason) {
    call.refused(index, sdk::join("file target '", path, "': ", reason));
}

// Marks the messages that were not refused as done.
inline void confirm_accepted(const sdk::send_call& call) {
    for (std::uint32_t index = 0; index < call.size(); ++index)
        if (call.outcome(index).result == MQB_UNSENT) call.done(index);
}

// Threads: one at a time. Failures are thrown, and discard() follows them.
class destination {
public:
    virtual ~destination() = default;

    virtual void open() = 0;
    // Sets the outcome of each message, now or in a later call. The send stays valid until it has them all, or until discard().
    virtual void add(const sdk::send_call& call) = 0;
    // Completes the files of all added messages.
    virtual void finish() {}
    // When finish() is due, if messages have no outcome yet.
    virtual steady_time deadline() const { return {}; }
    // Forgets the messages that have no outcome.
    virtual void discard() noexcept {}
    // The last call.
    virtual void close() {}
};

}  // namespace mqb::file::whole
