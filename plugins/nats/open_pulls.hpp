// Accounts for the pull requests that the server has not finished.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <deque>
#include <optional>

namespace mqb::nats {

// A message does not name its pull, and the server serves open pulls in turn. So only the total of awaited messages is exact, and the
// list holds the newest pulls that cover it. The list is empty exactly if no message is awaited.
// Threads: one. It reads no clock.
class open_pulls {
public:
    using time_point = std::chrono::steady_clock::time_point;

    bool empty() const noexcept { return pulls_.empty(); }
    std::int64_t size() const noexcept { return std::ssize(pulls_); }
    std::int64_t awaited() const noexcept { return awaited_; }
    std::int64_t max_bytes() const noexcept { return max_bytes_; }
    // When the status of the oldest pull is overdue. Not for an empty list.
    time_point deadline() const noexcept { return pulls_.front().deadline; }

    // Returns the pull's id.
    std::uint64_t add(std::int64_t messages, std::int64_t max_bytes, time_point deadline) {
        if (empty()) first_id_ = next_id_;
        pulls_.push_back({next_id_, messages, max_bytes, deadline});
        awaited_ += messages;
        requested_ += messages;
        max_bytes_ += max_bytes;
        return next_id_++;
    }
    void note_message() { reduce(1); }
    // A status has ended a pull, which will not bring its `undelivered` messages.
    void note_end(std::uint64_t id, std::optional<std::int64_t> undelivered) {
        if (id < first_id_) return;
        const auto ended = std::ranges::find(pulls_, id, &pull::id);
        if (ended != pulls_.end()) remove(ended);
        reduce(std::clamp<std::int64_t>(undelivered.value_or(awaited_), 0, awaited_));
    }
    void forget_overdue(time_point now) {
        while (!empty() && deadline() <= now) remove(pulls_.begin());
        reduce(0);
    }

private:
    struct pull {
        std::uint64_t id;
        std::int64_t messages, max_bytes;
        time_point deadline;
    };

    void remove(const std::deque<pull>::iterator& position) {
        requested_ -= position->messages;
        max_bytes_ -= position->max_bytes;
        pulls_.erase(position);
    }
    void reduce(std::int64_t messages) {
        awaited_ = std::clamp<std::int64_t>(awaited_ - messages, 0, requested_);
        while (!empty() && requested_ - pulls_.front().messages >= awaited_) remove(pulls_.begin());
    }

    std::deque<pull> pulls_;
    std::int64_t requested_ = 0, max_bytes_ = 0;  // sums over pulls_
    std::int64_t awaited_ = 0;
    std::uint64_t first_id_ = 1, next_id_ = 1;
};

}  // namespace mqb::nats
