// Tells two adjacent points about the messages that go from one to the other, and about the outcomes that come back.
#pragma once

#include "core/points/point_watch.hpp"

#include <unordered_map>

namespace mqb::core {

// Threads: the coroutine that runs the chain.
class point_boundary {
public:
    // On an input.
    void on_received(const receive_call& completed);
    void begin_settle(const settle_call& request);
    void end_settle() const noexcept {
        if (earlier) earlier->is_relaying = false;
    }
    void on_freed(void* batch) {
        if (!batches_.empty()) batches_.erase(batch);
    }

    // On an output. Returns `entered_at` for on_sent.
    [[nodiscard]] std::uint64_t on_messages(const message_list& messages) const noexcept {
        if (earlier) earlier->on_left(messages);
        return later ? later->on_entered(messages) : 0;
    }
    void on_sent(const send_call& completed, std::uint64_t entered_at);

    // Null where there is no point, or it counts itself.
    std::shared_ptr<point_watch> earlier, later;

private:
    struct open_batch {
        message_list messages;
        std::uint64_t entered_at = 0;
    };

    void report_removals(const open_batch& batch);

    std::unordered_map<void*, open_batch> batches_;  // only next to a watched step
    std::vector<removal> removals_;                  // of the current call
};

}  // namespace mqb::core
