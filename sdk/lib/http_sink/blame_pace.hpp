// Decides when a failure counts against its message if no later message can be sent to test the server.
#pragma once

#include <mqb/sdk/message_id.hpp>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <map>
#include <utility>

namespace mqb::http_sink {

// Without such a test, a run of bad messages looks like an outage. Blaming all of them would dead-letter a backlog, and blaming none
// would block a working route. So a few messages are blamed at once after each success, and each further one must keep failing
// twice as long as the one before, up to `max_patience`. Forgetting a message only delays its verdict. Threads: one.
class blame_pace {
public:
    using clock = std::chrono::steady_clock;
    static constexpr std::uint32_t blamed_at_once = 3;
    static constexpr std::chrono::seconds max_patience{256};

    void note_success() noexcept {
        ++successes_;
        failed_since_success_ = 0;
        blamed_since_success_ = 0;
    }

    // Many messages fail side by side, so they can pass each other, and none has succeeded.
    [[nodiscard]] bool has_spread() const noexcept {
        constexpr std::uint64_t max_waiting = 8;
        return failed_since_success_ > blamed_since_success_ + max_waiting;
    }

    // Call it for each failure. A message stays blamed, so that it can use all of its attempts.
    // With `suggests_outage`, the caller has other evidence against the server, so the message gets the longest patience, also if it
    // was blamed without that evidence.
    [[nodiscard]] bool blames(const sdk::message_id& message, bool suggests_outage, clock::time_point now = clock::now()) {
        constexpr std::size_t max_records = std::size_t{1} << 16U;
        if (records_.size() >= max_records && !records_.contains(message)) records_.clear();
        const auto [place, is_new] = records_.try_emplace(message, record{.first_failure = now, .earlier_successes = successes_});
        if (is_new) ++failed_since_success_;
        record& entry = place->second;
        // The request that has just failed may be older than the success, so only the next one counts.
        const bool follows_success = std::exchange(entry.is_beside_success, successes_ != entry.earlier_successes);
        if (suggests_outage ? entry.is_blamed_in_outage : entry.is_blamed || follows_success) return true;
        if (now - std::max(entry.first_failure, last_blame_) < (suggests_outage ? max_patience : patience())) return false;
        entry.is_blamed = true;
        entry.is_blamed_in_outage = suggests_outage;
        ++blamed_since_success_;
        last_blame_ = now;
        return true;
    }

private:
    struct record {
        clock::time_point first_failure;
        std::uint64_t earlier_successes = 0;
        bool is_beside_success = false;
        bool is_blamed = false;
        bool is_blamed_in_outage = false;
    };

    [[nodiscard]] std::chrono::seconds patience() const noexcept {
        constexpr std::uint32_t max_doublings = 16;
        if (blamed_since_success_ < blamed_at_once) return {};
        return std::min(std::chrono::seconds{1U << std::min(blamed_since_success_ - blamed_at_once, max_doublings)}, max_patience);
    }

    std::map<sdk::message_id, record> records_;
    clock::time_point last_blame_;
    std::uint64_t successes_ = 0;
    std::uint64_t failed_since_success_ = 0;  // messages
    std::uint32_t blamed_since_success_ = 0;
};

}  // namespace mqb::http_sink
