#include "supervisor.hpp"

#include <algorithm>

namespace mqb::command {

namespace {

constexpr int max_crashes = 3;
constexpr std::size_t max_suspects = 4096;

}  // namespace

void supervisor::start() {
    if (!child_) child_ = start_child(plan_);
}

std::span<const mqb_message> supervisor::next_batch(std::span<const mqb_message> messages) const {
    const std::size_t limit = std::min(messages.size(), batch_limit_);
    std::uint64_t bytes = 0;
    for (std::size_t i = 0; i < limit; ++i) {
        bytes += messages[i].payload.size + messages[i].metadata.size;
        if (bytes > max_batch_bytes(plan_.settings) || suspects_.contains(std::to_array(messages[i].id)))
            return messages.first(std::max<std::size_t>(i, 1));
    }
    return messages.first(limit);
}

std::vector<result> supervisor::exchange(std::span<const mqb_message> batch) {
    const sdk::message_id first = std::to_array(batch.front().id);
    std::vector<result> results;
    try {
        results = child_->exchange(batch);
        batch_limit_ = std::min<std::size_t>(batch_limit_ + results.size(), max_batch_messages);
    } catch (const crash& error) {
        stop();
        batch_limit_ = 1;
        if (suspects_.size() == max_suspects) suspects_.clear();
        int& crashes = suspects_[first];
        if (batch.size() == 1) ++crashes;
        if (crashes < max_crashes) throw;
        results.push_back({verdict::refused, sdk::join("this message ended the program ", crashes, " times: ", error.what()), {}});
    } catch (...) {
        stop();
        throw;
    }
    suspects_.erase(first);
    return results;
}

}  // namespace mqb::command
