#include "send_queue.hpp"

#include <algorithm>
#include <ranges>

namespace mqb::zeromq {

watched_frame& send_queue::add(sdk::broker::ticket number, std::size_t bytes) {
    entry& added = entries_.emplace_back();
    added.number = number;
    added.bytes = bytes;
    return added.frame;
}

bool send_queue::has_written_newest() const noexcept {
    if (entries_.empty()) return false;
    const watched_frame& newest = entries_.back().frame;
    return newest.is_released.load(std::memory_order_acquire) && !newest.is_released_by_sender;
}

bool send_queue::note_releases() noexcept {
    bool has_new = false;
    for (entry& one : entries_) {
        if (one.reached != stage::queued || !one.frame.is_released.load(std::memory_order_acquire)) continue;
        one.reached = stage::released;
        has_new = true;
    }
    return has_new;
}

bool send_queue::has_queued() const noexcept { return std::ranges::contains(entries_, stage::queued, &entry::reached); }

// A single connection keeps the order, so a message has left if the later ones fill libzmq's write buffer and the kernel's.
std::size_t send_queue::count_ahead_of(std::size_t unsent) const noexcept {
    constexpr std::size_t write_buffer_bytes = 8192;
    const auto first_queued = std::ranges::find(entries_, stage::queued, &entry::reached);
    auto count = static_cast<std::size_t>(first_queued - entries_.begin());
    if (count != 0) --count;  // CURVE releases a message before it writes any of it
    for (std::size_t later = 0; count != 0 && later < unsent + write_buffer_bytes;) later += entries_[--count].bytes;
    return count;
}

std::vector<sdk::broker::ticket> send_queue::take_sent(std::size_t unsent, std::size_t peers) {
    std::size_t count = entries_.size();
    if (unsent != 0) count = peers == 1 ? count_ahead_of(unsent) : 0;
    std::vector<sdk::broker::ticket> sent;
    for (entry& one : entries_ | std::views::take(count)) {
        if (one.reached != stage::released) continue;
        one.reached = stage::taken;
        sent.push_back(one.number);
    }
    while (!entries_.empty() && entries_.front().reached == stage::taken) entries_.pop_front();
    return sent;
}

}  // namespace mqb::zeromq
