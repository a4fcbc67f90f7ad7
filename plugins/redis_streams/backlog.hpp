// Entries that were read from the server and that the route has not taken yet.
#pragma once

#include "connection.hpp"

#include <deque>

namespace mqb::redis_streams {

// Keeps each reply until its last entry is taken. Threads: one.
class backlog {
public:
    struct entry {
        entry_id id;
        reply_view fields;
        std::optional<entry_id> predecessor;  // in the stream, if it is known
    };

    // The entries point into `owner`. Returns the size of their fields.
    std::size_t push(reply owner, std::vector<entry> entries) {
        if (entries.empty()) return 0;
        std::size_t bytes = 0;
        for (const entry& item : entries)
            for (std::size_t i = 0; i < item.fields.size(); ++i) bytes += sizeof(redisReply) + item.fields[i].text().size();
        size_ += entries.size();
        bytes_ += bytes;
        pages_.push_back({std::move(owner), std::move(entries), bytes, broker::clock::now()});
        return bytes;
    }
    const entry& front() const { return pages_.front().entries[next_]; }
    void pop() {
        --size_;
        if (++next_ < pages_.front().entries.size()) return;
        bytes_ -= pages_.front().bytes;
        pages_.pop_front();
        next_ = 0;
    }
    // Removes the replies from which the route has taken nothing, and returns their ids.
    std::vector<entry_id> remove_untouched() {
        const auto first = pages_.begin() + (next_ == 0 ? 0 : 1);
        std::vector<entry_id> ids;
        for (auto removed = first; removed != pages_.end(); ++removed) {
            for (const entry& item : removed->entries) ids.push_back(item.id);
            bytes_ -= removed->bytes;
        }
        pages_.erase(first, pages_.end());
        size_ -= ids.size();
        return ids;
    }
    void clear() noexcept {
        pages_.clear();
        next_ = size_ = bytes_ = 0;
    }

    bool empty() const noexcept { return size_ == 0; }
    std::size_t size() const noexcept { return size_; }
    std::size_t bytes() const noexcept { return bytes_; }
    // How long the oldest entry has waited.
    broker::clock::duration age() const { return empty() ? broker::clock::duration{} : broker::clock::now() - pages_.front().arrival; }

private:
    struct page {
        reply owner;
        std::vector<entry> entries;
        std::size_t bytes;
        broker::clock::time_point arrival;
    };

    std::deque<page> pages_;
    std::size_t next_ = 0;  // in the first page
    std::size_t size_ = 0, bytes_ = 0;
};

}  // namespace mqb::redis_streams
