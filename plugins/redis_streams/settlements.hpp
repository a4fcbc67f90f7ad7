// Keeps settle calls open until the server confirms their XACK, so that the route counts an unconfirmed entry as returned.
#pragma once

#include <mqb/sdk/consumer.hpp>

#include <algorithm>
#include <deque>

namespace mqb::redis_streams {

// The server confirms entries in the order in which they were posted. Threads: one.
class settlements {
public:
    using call = sdk::operation<sdk::settle_call>;

    bool empty() const noexcept { return open_.empty(); }
    void note_posted(std::size_t entries) noexcept { posted_ += entries; }
    // The call waits for all entries that were posted so far.
    void add(call waiting) { open_.push_back({std::move(waiting), posted_}); }
    bool has_confirmed(std::size_t unconfirmed) const noexcept { return !empty() && open_.front().posted + unconfirmed <= posted_; }

    void complete_confirmed(std::size_t unconfirmed) noexcept {
        for (; has_confirmed(unconfirmed); open_.pop_front()) {
            open_.front().waiting->all_ok();
            open_.front().waiting.complete(sdk::status::done);
        }
    }
    void fail(const sdk::failure& reason) noexcept {
        for (; !empty(); open_.pop_front()) {
            open_.front().waiting->all_gone();
            open_.front().waiting.complete(reason);
        }
    }
    void cancel(std::uint64_t id) {
        const auto found = std::ranges::find(open_, id, [](const settlement& open) { return open.waiting.id(); });
        if (found == open_.end()) return;
        found->waiting->all_gone();
        found->waiting.complete(sdk::status::cancelled);
        open_.erase(found);
    }

private:
    struct settlement {
        call waiting;
        std::uint64_t posted;
    };

    std::deque<settlement> open_;
    std::uint64_t posted_ = 0;
};

}  // namespace mqb::redis_streams
