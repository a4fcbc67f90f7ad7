#include "stream.hpp"

#include "../channel/names.hpp"

namespace mqb::memory {

std::shared_ptr<stream> stream::open(const std::string& topic, const limits& most) {
    names& all = names::of_this_process();
    std::lock_guard lock(all.mutex);
    std::shared_ptr<stream>& found = all.streams[topic];
    if (!found) found = std::make_shared<stream>(topic, most);
    return found;
}

std::uint64_t stream::close(std::shared_ptr<stream>& share) {
    const std::shared_ptr<stream> last = std::move(share);  // goes after the locks
    if (!last) return 0;
    last->tidy();
    names& all = names::of_this_process();
    std::lock_guard lock(all.mutex);
    std::lock_guard inner(last->mutex_);
    // Two counts: this one and the list's. Nobody gets another while the list is locked.
    const auto listed = all.streams.find(last->topic_);
    if (listed == all.streams.end() || listed->second != last || last.use_count() != 2) return 0;
    std::uint64_t left = 0;
    for (const auto& [id, one] : last->partitions_) left += one.queue->messages();
    if (last->partitions_.empty()) all.streams.erase(listed);
    return left;
}

stream::partition_map::iterator stream::make(std::string_view id) {
    auto made = std::make_shared<channel>(std::string(id), most_.messages, most_.bytes);
    for (std::uint32_t i = 0; i < senders_; ++i) made->attach_sender();
    if (had_sender_ && senders_ == 0) made->attach_sender(), made->detach_sender();
    return partitions_.emplace(std::string(id), partition{std::move(made)}).first;
}

bool stream::is_spare(const partition& one) { return one.readers == 0 && one.holders == 0 && one.queue->is_unused(); }

// ---- senders ----

void stream::attach_sender() {
    std::lock_guard lock(mutex_);
    ++senders_;
    had_sender_ = true;
    for (auto& [id, one] : partitions_) one.queue->attach_sender();
}

void stream::detach_sender() {
    std::lock_guard lock(mutex_);
    --senders_;
    for (auto& [id, one] : partitions_) one.queue->detach_sender();
}

std::shared_ptr<channel> stream::hold(std::string_view id) {
    std::lock_guard lock(mutex_);
    auto at = partitions_.find(id);
    if (at == partitions_.end()) {
        if (partitions_.size() >= most_.partitions) std::erase_if(partitions_, [](const auto& one) { return is_spare(one.second); });
        if (partitions_.size() >= most_.partitions) return nullptr;
        at = make(id);
    }
    ++at->second.holders;
    return at->second.queue;
}

void stream::let_go(std::string_view id) {
    std::lock_guard lock(mutex_);
    const auto at = partitions_.find(id);
    --at->second.holders;
    if (is_spare(at->second)) partitions_.erase(at);
}

void stream::tidy() {
    std::lock_guard lock(mutex_);
    std::erase_if(partitions_, [](const auto& one) { return is_spare(one.second); });
}

// ---- readers ----

std::shared_ptr<channel> stream::attach_reader(const std::string& id) {
    std::lock_guard lock(mutex_);
    auto at = partitions_.find(id);
    if (at == partitions_.end()) at = make(id);
    ++at->second.readers;
    at->second.since = 0;
    return at->second.queue;
}

void stream::detach_reader(const std::string& id) {
    std::lock_guard lock(mutex_);
    const auto at = partitions_.find(id);
    --at->second.readers;
    if (is_spare(at->second)) partitions_.erase(at);
}

// The partitions are held meanwhile: senders who wait get the room with no lock held.
std::uint64_t stream::drop_idle(std::uint64_t now) {
    if (most_.idle_ns == 0) return 0;
    std::vector<std::pair<std::string, std::shared_ptr<channel>>> old;
    {
        std::lock_guard lock(mutex_);
        for (auto& [id, one] : partitions_) {
            if (one.readers != 0) continue;
            if (one.since == 0 || now < one.since) one.since = now;
            if (now - one.since < most_.idle_ns) continue;
            old.emplace_back(id, one.queue);
            ++one.holders;
            one.since = now;
        }
    }
    std::uint64_t dropped = 0;
    for (const auto& [id, queue] : old) dropped += queue->discard();
    for (const auto& [id, queue] : old) let_go(id);
    return dropped;
}

}  // namespace mqb::memory
