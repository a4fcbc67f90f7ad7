// Holds received messages back so that at most one of each key is in flight, while different keys proceed in parallel.
#pragma once

#include "core/message.hpp"

#include <deque>
#include <functional>
#include <map>
#include <queue>
#include <unordered_map>
#include <unordered_set>
#include <vector>

namespace mqb::core {

// A message is unadmitted -> blocked -> ready -> taken -> finished.
// - Messages are admitted in the order of receipt. The unfinished messages of a key form a chain, and all but its head are blocked.
// - If the keys are lanes, the first message of a new lane is admitted only after all earlier messages have finished. The lane may
//   continue an earlier one, as after a reconnect or a file rotation.
// - A key always belongs to the same slot.
// - A batch is held until all its messages are taken and all its parts are released.
// Used by one route.
class keyed_queue {
public:
    using key_function = std::function<std::uint64_t(const message&)>;

    struct batch {
        void* handle = nullptr;
        message_list messages;
        std::uint64_t sequence = 0;  // increases from batch to batch
        std::uint64_t received_ns = 0;
    };

    // Without `key_of`, the keys are the lanes.
    keyed_queue(key_function key_of, std::size_t slots) : key_of_(std::move(key_of)), ready_(slots) {}

    // The batch is not empty.
    void add(const batch& received);
    [[nodiscard]] std::size_t ready(std::size_t slot) const noexcept { return ready_[slot].size(); }
    // Takes a part of the oldest batch that has a ready message: appends up to `limit` indexes in ascending order. Needs ready(slot) > 0.
    const batch& take(std::size_t slot, std::size_t limit, std::vector<std::uint32_t>& indexes);
    [[nodiscard]] std::uint64_t key_of(std::uint64_t sequence, std::uint32_t index) const {
        return batches_.at(sequence).entries[index].key;
    }
    // A taken message will not be sent again, so the next one of its key becomes ready.
    void finish(std::uint64_t sequence, std::uint32_t index);
    // Ends a part whose messages have finished. Returns whether the caller must now free the batch.
    [[nodiscard]] bool release(std::uint64_t sequence);
    // Drops all messages that are not taken, and returns the batches that the caller must free. Nothing may be taken afterwards.
    [[nodiscard]] std::vector<void*> drop_waiting();

    // Whether another batch should be read for an output that has room for `sends` batches.
    [[nodiscard]] bool wants_more(std::size_t batch_size, std::size_t sends) const noexcept;

private:
    struct held_batch;
    struct position {
        held_batch* owner = nullptr;
        std::uint32_t index = 0;
    };
    struct chain_entry {
        std::uint64_t key = 0;
        position next;
    };
    struct held_batch {
        batch received;
        std::vector<chain_entry> entries;  // of the admitted messages
        std::uint32_t untaken = 0;
        std::uint32_t parts = 0;
    };
    struct is_newer {
        bool operator()(const position& left, const position& right) const noexcept;
    };

    void admit();
    [[nodiscard]] bool admit_lane(std::uint64_t lane);
    void make_ready(std::uint64_t key, position place);

    key_function key_of_;
    std::map<std::uint64_t, held_batch> batches_;  // by sequence
    std::deque<held_batch*> unadmitted_;
    std::unordered_map<std::uint64_t, position> tails_;  // by key
    std::unordered_set<std::uint64_t> known_lanes_;
    std::vector<std::priority_queue<position, std::vector<position>, is_newer>> ready_;  // by slot
    std::size_t unfinished_ = 0;
};

}  // namespace mqb::core
