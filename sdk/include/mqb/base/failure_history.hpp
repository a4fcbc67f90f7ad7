// Tells a message that keeps failing from an outage, by whether the server accepts other messages meanwhile.
// Unlike fault_search it makes no trials, so it suits a place where a failure ends no other request.
#pragma once

#include <algorithm>
#include <array>
#include <chrono>
#include <cstdint>
#include <map>
#include <utility>

namespace mqb::base {

// Requests are numbered as they start. A message is at fault if all of these hold:
//   - It has failed `min_failures` times with one status, or `min_failures_at_random` times while the server fails at random.
//   - The server has accepted another message since the first of them. Status 429 needs that for many of them.
//   - The failure has not spread since the last success: no further message has begun to fail, and at most one has been isolated.
// The server fails at random for some time after a message has succeeded that had failed beside a success, and had not been blamed.
// Forgetting a message only delays its verdict. Threads: one.
class failure_history {
public:
    using message_id = std::array<std::uint8_t, 16>;
    static constexpr std::uint32_t min_failures = 3;
    static constexpr std::uint32_t min_failures_at_random = 12;

    void note_success(std::uint64_t request) noexcept {
        last_success_ = std::max(last_success_, request);
        failures_since_success_ = 0;
    }

    void note_failure(const message_id& message, int status, std::uint64_t request) {
        constexpr std::size_t max_records = 1 << 16;
        if (records_.size() >= max_records && !records_.contains(message)) records_.clear();
        record& entry = records_[message];
        if (entry.last_request == request) return;  // messages can share an id
        if (entry.status != status) {
            entry = {.first_request = request, .last_request = request, .status = status};
            last_spread_ = std::max(last_spread_, request);
        }
        ++entry.failures;
        ++failures_since_success_;
        entry.is_beside_success = last_success_ >= entry.last_request;
        if (entry.is_beside_success) ++entry.failures_beside_success;
        entry.last_request = request;
    }

    // After note_failure: the message should not share its requests with others.
    void isolate(const message_id& message) {
        record& entry = records_[message];
        if (entry.is_isolated) return;
        entry.is_isolated = true;
        if (last_isolation_ > last_success_) last_spread_ = std::max(last_spread_, entry.last_request);
        last_isolation_ = std::max(last_isolation_, entry.last_request);
    }

    // After note_failure: other evidence takes the place of the first two conditions.
    void blame(const message_id& message) { records_[message].is_blamed = true; }
    // The caller has counted a failure against the message. Returns whether it had done so before.
    bool note_verdict(const message_id& message) { return std::exchange(records_[message].has_verdict, true); }

    // After note_success: forgets the message.
    void note_delivery(const message_id& message) {
        constexpr std::uint64_t requests_at_random = 1000;
        const auto found = records_.find(message);
        if (found == records_.end()) return;
        const record entry = records_.extract(found).mapped();
        const bool was_chance = entry.is_isolated && entry.failures > 1 && entry.failures_beside_success > 0 && !entry.has_verdict;
        if (was_chance && entry.status != 429) random_until_ = last_success_ + requests_at_random;
    }

    std::uint32_t failures_of(const message_id& message) const { return record_of(message).failures; }

    bool needs_own_request(const message_id& message) const {
        const record entry = record_of(message);
        return entry.is_isolated && entry.failures >= min_failures;
    }

    bool is_at_fault(const message_id& message) const {
        const record entry = record_of(message);
        const bool has_witness = entry.status == 429 ? entry.failures_beside_success >= 10 : last_success_ >= entry.first_request;
        const std::uint32_t needed = last_success_ < random_until_ ? min_failures_at_random : min_failures;
        const bool has_evidence = entry.failures >= needed && has_witness;
        return (has_evidence || entry.is_blamed) && last_success_ >= last_spread_;
    }

    // A weaker sign than is_at_fault, which needs no repeat: the server has worked until just before this failure.
    bool fails_among_successes(const message_id& message) const {
        const record entry = record_of(message);
        return last_success_ != 0 && failures_since_success_ <= min_failures && (entry.failures == 1 || entry.is_beside_success);
    }

    // How long a message that is not at fault waits after its last failure.
    std::chrono::nanoseconds backoff_of(const message_id& message) const {
        constexpr std::chrono::milliseconds shortest{25}, longest{5000};
        return std::min(shortest * (1 << std::min(failures_of(message), 8U)), longest);
    }

private:
    struct record {
        std::uint64_t first_request = 0, last_request = 0;
        int status = -1;
        std::uint32_t failures = 0, failures_beside_success = 0;
        bool is_isolated = false, is_blamed = false, has_verdict = false;
        bool is_beside_success = false;  // its last failure
    };

    record record_of(const message_id& message) const {
        const auto found = records_.find(message);
        return found == records_.end() ? record() : found->second;
    }

    std::map<message_id, record> records_;
    std::uint64_t last_success_ = 0, last_spread_ = 0, last_isolation_ = 0, random_until_ = 0;  // requests
    std::uint64_t failures_since_success_ = 0;
};

}  // namespace mqb::base
