// lru_map: texts to values within two bounds; what has not been used for the longest time makes room.
#pragma once

#include <cstdint>
#include <list>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

namespace mqb::core {

// Slots that go are used again, with the memory of a T that has clear(). A route moves between threads, and what one of them frees goes
// back to the heap of the other: a full map that allocated would come to take its bound in each.
template <class T>
class lru_map {
public:
    // most_keys 0: any number. most_bytes: of the heap, the map's own included.
    lru_map(std::uint64_t most_keys, std::uint64_t most_bytes) : most_keys_(most_keys ? most_keys : UINT64_MAX), most_bytes_(most_bytes) {}

    struct slot {
        std::string key;
        T value = {};
        std::size_t bytes = 0;
    };

    [[nodiscard]] bool empty() const noexcept { return all_.empty(); }
    [[nodiscard]] bool has_room_for_bytes() const noexcept { return bytes_ < most_bytes_; }
    [[nodiscard]] bool has_room_for_key() const noexcept { return all_.size() < most_keys_ && has_room_for_bytes(); }
    // A slot stays in place until it is erased or trimmed. Null: there is none.
    [[nodiscard]] slot* find(std::string_view key) {
        const auto at = index_.find(key);
        if (at == index_.end()) return nullptr;
        all_.splice(all_.end(), all_, at->second);
        return &all_.back();
    }
    [[nodiscard]] slot& operator[](std::string_view key) {
        if (slot* found = find(key)) return *found;
        if (spare_.empty()) {
            const slot& made = all_.emplace_back(slot{std::string{key}});
            index_.emplace(made.key, std::prev(all_.end()));
        } else {
            all_.splice(all_.end(), spare_, spare_links_.back().mapped());
            spare_bytes_ -= std::exchange(all_.back().bytes, 0);
            spare_links_.back().key() = all_.back().key.assign(key);
            index_.insert(std::move(spare_links_.back()));
            spare_links_.pop_back();
        }
        return weigh(all_.back(), 0), all_.back();
    }
    // heap: what its value has allocated.
    void weigh(slot& one, std::size_t heap) noexcept {
        constexpr std::size_t links = 96;  // of list and index
        bytes_ -= one.bytes;
        bytes_ += one.bytes = (sizeof(slot) + links + one.key.capacity() + heap) * 5 / 4;  // allocators round up
    }
    void erase(slot& one) {
        bytes_ -= one.bytes;
        auto link = index_.extract(one.key);
        if (spare_bytes_ + one.bytes > most_spare_bytes) return void(all_.erase(link.mapped()));
        spare_bytes_ += one.bytes;
        if constexpr (requires { one.value.clear(); })
            one.value.clear();
        else
            one.value = {};
        spare_.splice(spare_.end(), all_, spare_links_.emplace_back(std::move(link)).mapped());
    }
    // Keeps the bounds. How many had to go.
    std::size_t trim() {
        std::size_t gone = 0;
        for (; all_.size() > most_keys_ || bytes_ > most_bytes_; ++gone) erase(all_.front());
        return gone;
    }

private:
    static constexpr std::uint64_t most_spare_bytes = 1u << 20;

    const std::uint64_t most_keys_, most_bytes_;
    std::uint64_t bytes_ = 0, spare_bytes_ = 0;
    std::list<slot> all_;  // the last one was used last
    std::unordered_map<std::string_view, typename std::list<slot>::iterator> index_;
    std::list<slot> spare_;
    std::vector<typename decltype(index_)::node_type> spare_links_;
};

}  // namespace mqb::core
