// The fingerprints of the most recent events.
#pragma once

#include <algorithm>
#include <cstdint>
#include <deque>
#include <unordered_set>
#include <vector>

namespace mqb::windowing {

class recent_ids {
public:
    explicit recent_ids(std::size_t capacity) : capacity_(capacity) {}

    bool contains(std::uint64_t id) const { return index_.contains(id) || std::ranges::binary_search(pinned_, id); }
    void add(std::uint64_t id) {
        if (!index_.insert(id).second) return;
        order_.push_back(id);
        if (order_.size() <= capacity_) return;
        index_.erase(order_.front());
        order_.pop_front();
    }
    // Keeps the present ids for this run. After a crash, a broker may redeliver them behind any number of new messages.
    void pin() {
        pinned_.assign(order_.begin(), order_.end());
        std::ranges::sort(pinned_);
    }
    const std::deque<std::uint64_t>& oldest_first() const noexcept { return order_; }

private:
    const std::size_t capacity_;
    std::deque<std::uint64_t> order_;
    std::unordered_set<std::uint64_t> index_;
    std::vector<std::uint64_t> pinned_;
};

}  // namespace mqb::windowing
