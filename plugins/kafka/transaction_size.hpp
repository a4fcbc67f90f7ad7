// Limits the records of a transaction to what the route finishes well within the timeout.
//
// The input can hand a whole send window to the route before it learns how slow the route is. So the limit starts low and grows while
// transactions finish early. Only an abort lowers it, because a route with a fixed latency gets no faster with fewer records.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>

namespace mqb::kafka {

class transaction_size {
public:
    using duration = std::chrono::steady_clock::duration;

    [[nodiscard]] bool is_full() const noexcept { return records_ >= limit_; }
    void add_record() noexcept { ++records_; }

    // The margins are wide because a rate limiter charges each batch to the next one, which may be in the next transaction.
    void note_commit(duration age, duration timeout) noexcept {
        if (age < timeout / 64)
            grow_to(4 * records_);
        else if (age < timeout / 8)
            grow_to(2 * records_);
        else if (age < timeout / 2)
            grow_to(records_ + records_ / 4 + 1);
        records_ = 0;
    }
    void note_abort(bool was_too_large) noexcept {
        if (was_too_large && records_ != 0) limit_ = std::clamp<std::uint64_t>(records_ / 8, 1, first_limit);
        records_ = 0;
    }

private:
    static constexpr std::uint64_t first_limit = 256;

    void grow_to(std::uint64_t limit) noexcept { limit_ = std::max(limit_, limit); }

    std::uint64_t limit_ = first_limit;
    std::uint64_t records_ = 0;
};

}  // namespace mqb::kafka
