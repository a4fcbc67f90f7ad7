#include "host/cli/routes/tap_point.hpp"

#include <algorithm>

namespace mqb::host {

namespace {

sampled_message sample_of(const core::message& message, std::size_t max_bytes) {
    constexpr std::size_t max_metadata_bytes = 16 << 10;
    sampled_message out{message.id, message.payload.size, {}, std::string{message.metadata.text().substr(0, max_metadata_bytes)}};
    if (!message.payload.is_null()) out.payload = message.payload.text().substr(0, max_bytes);
    return out;
}

}  // namespace

tap_point::handle tap_point::attach(std::size_t max_messages, std::size_t max_bytes) {
    const std::lock_guard lock{mutex_};
    is_wanted_ = true;
    return samplers_.insert(samplers_.end(), {max_messages, max_bytes});
}

bool tap_point::has_messages(handle which) {
    const std::lock_guard lock{mutex_};
    return !which->messages.empty();
}

std::vector<sampled_message> tap_point::detach(handle which) {
    const std::lock_guard lock{mutex_};
    std::vector<sampled_message> messages = std::move(which->messages);
    samplers_.erase(which);
    return messages;
}

tap_point::sampler tap_point::demand() {
    const std::lock_guard lock{mutex_};
    sampler most;
    for (const sampler& one : samplers_) {
        most.max_messages = std::max(most.max_messages, one.max_messages - one.messages.size());
        most.max_bytes = std::max(most.max_bytes, one.max_bytes);
    }
    return most;
}

void tap_point::relay(const std::vector<sampled_message>& messages) {
    const std::lock_guard lock{mutex_};
    for (sampler& one : samplers_)
        for (const sampled_message& message : messages)
            if (one.messages.size() < one.max_messages) one.messages.push_back(message);
}

void tap_point::offer(const core::message_list& messages) noexcept {
    if (!is_wanted_.load(std::memory_order_relaxed)) return;
    const std::unique_lock lock{mutex_, std::try_to_lock};
    if (!lock) return;
    bool has_room = false;
    try {
        for (sampler& one : samplers_) {
            for (std::uint32_t i = 0; i < messages.count && one.messages.size() < one.max_messages; ++i)
                one.messages.push_back(sample_of(messages.copy(i), one.max_bytes));
            has_room |= one.messages.size() < one.max_messages;
        }
    } catch (const std::bad_alloc&) { has_room = false; }
    is_wanted_ = has_room;
}

}  // namespace mqb::host
