// Collects the retries that a route cannot see, because a link or a `retry` step makes them while the route's send is pending.
#pragma once

#include "core/stall.hpp"
#include "core/timers.hpp"

#include <map>
#include <mutex>

namespace mqb::core {

// Nothing reports a success, so a record expires unless the message fails again soon after its backoff.
// Threads: any, because workers have steps of their own.
class inner_retries {
public:
    struct record {
        setback failure;
        std::uint64_t number = 0;  // rises with each report
        std::uint64_t expiry_ns = 0;
    };
    using records = std::map<std::array<std::uint8_t, 16>, record>;  // by message id

    explicit inner_retries(const timers& clock) : clock_(clock) {}

    void add(const message& subject, setback failure, std::uint64_t backoff_ns) {
        constexpr std::size_t max_records = 4096;
        constexpr std::uint64_t attempt_ns = 10'000'000'000;
        const std::lock_guard lock{mutex_};
        if (records_.size() >= max_records && !records_.contains(subject.id)) records_.clear();
        record& entry = records_[subject.id];
        failure.failures = entry.failure.failures + 1;
        entry = {std::move(failure), ++count_, later(clock_.now_steady(), later(backoff_ns, attempt_ns))};
    }

    [[nodiscard]] records current() {
        const std::lock_guard lock{mutex_};
        std::erase_if(records_, [now = clock_.now_steady()](const auto& entry) { return entry.second.expiry_ns <= now; });
        return records_;
    }

private:
    const timers& clock_;
    std::mutex mutex_;  // guards what follows
    records records_;
    std::uint64_t count_ = 0;
};

}  // namespace mqb::core
