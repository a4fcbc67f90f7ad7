#include "core/route/path/keyed_queue.hpp"

#include <algorithm>

namespace mqb::core {

bool keyed_queue::is_newer::operator()(const position& left, const position& right) const noexcept {
    if (left.owner == right.owner) return left.index > right.index;
    return left.owner->received.sequence > right.owner->received.sequence;
}

void keyed_queue::add(const batch& received) {
    held_batch& held = batches_[received.sequence];
    held.received = received;
    held.untaken = received.messages.count;
    held.entries.reserve(held.untaken);
    unfinished_ += held.untaken;
    unadmitted_.push_back(&held);
    admit();
}

void keyed_queue::admit() {
    while (!unadmitted_.empty()) {
        held_batch& held = *unadmitted_.front();
        const position place{&held, static_cast<std::uint32_t>(held.entries.size())};
        const message& next = held.received.messages[place.index];
        if (!key_of_ && !admit_lane(next.lane)) return;
        const std::uint64_t key = key_of_ ? key_of_(next) : next.lane;
        held.entries.push_back({key, {}});
        position& tail = tails_[key];
        if (tail.owner != nullptr)
            tail.owner->entries[tail.index].next = place;
        else
            make_ready(key, place);
        tail = place;
        if (held.entries.size() == held.received.messages.count) unadmitted_.pop_front();
    }
}

bool keyed_queue::admit_lane(std::uint64_t lane) {
    constexpr std::size_t max_known_lanes = 65536;  // a source need not report that a lane has ended
    if (known_lanes_.contains(lane)) return true;
    if (!tails_.empty()) return false;
    if (known_lanes_.size() == max_known_lanes) known_lanes_.clear();
    known_lanes_.insert(lane);
    return true;
}

void keyed_queue::make_ready(std::uint64_t key, position place) { ready_[key % ready_.size()].push(place); }

const keyed_queue::batch& keyed_queue::take(std::size_t slot, std::size_t limit, std::vector<std::uint32_t>& indexes) {
    auto& candidates = ready_[slot];
    held_batch& oldest = *candidates.top().owner;
    for (std::size_t count = 0; count < limit && !candidates.empty() && candidates.top().owner == &oldest; ++count) {
        indexes.push_back(candidates.top().index);
        candidates.pop();
        --oldest.untaken;
    }
    ++oldest.parts;
    return oldest.received;
}

void keyed_queue::finish(std::uint64_t sequence, std::uint32_t index) {
    const chain_entry& entry = batches_.at(sequence).entries[index];
    --unfinished_;
    if (entry.next.owner != nullptr) return make_ready(entry.key, entry.next);
    tails_.erase(entry.key);
    admit();
}

bool keyed_queue::release(std::uint64_t sequence) {
    held_batch& held = batches_.at(sequence);
    --held.parts;
    if (held.parts != 0 || held.untaken != 0) return false;
    batches_.erase(sequence);
    return true;
}

std::vector<void*> keyed_queue::drop_waiting() {
    unadmitted_.clear();
    tails_.clear();
    for (auto& candidates : ready_) candidates = {};
    std::vector<void*> unused;
    for (auto& [sequence, held] : batches_) {
        unfinished_ -= held.untaken;
        held.untaken = 0;
        for (chain_entry& entry : held.entries) entry.next = {};
        if (held.parts == 0) unused.push_back(held.received.handle);
    }
    std::erase_if(batches_, [](const auto& entry) { return entry.second.parts == 0; });
    return unused;
}

// A stop must send what has been read, and a single lane drains slowly, so the read-ahead grows with the number of busy lanes.
bool keyed_queue::wants_more(std::size_t batch_size, std::size_t sends) const noexcept {
    constexpr std::size_t max_small_batches = 256;
    if (batches_.size() > std::max(sends, max_small_batches)) return false;
    const std::size_t full_batches = key_of_ ? sends : std::clamp<std::size_t>(tails_.size(), 1, sends);
    return unfinished_ <= full_batches * batch_size;
}

}  // namespace mqb::core
