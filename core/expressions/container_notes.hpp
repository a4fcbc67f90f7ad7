// container_notes: what one evaluation remembers about large containers, so that repeated work on one does not take quadratic time.
//
// Scanning is the cheapest way to handle an ordinary message. Notes therefore start only when an evaluation has scanned much, and a
// container is indexed only when it is searched repeatedly. Values never change, so a note stays valid until the evaluation ends.
#pragma once

#include "core/expressions/hash_index.hpp"
#include "core/expressions/value.hpp"

#include <optional>
#include <unordered_map>

namespace mqb::core::expressions {

// Of the keys of an object, or of the elements of an array.
struct container_index {
    hash_index positions;
    // One element for each way in which `in` treats an array that lacks the value, in the array's order.
    std::span<const value> samples = {};
};

struct container_note {
    std::uint32_t searches = 0;
    std::optional<container_index> index;
    std::optional<value> lifted;            // a raw container as a list or an object
    std::span<const std::uint32_t> places;  // of the elements of a raw list
};

// Unused elements behind an array or a string, into which it can grow without changing the values that share its start.
struct spare_room {
    void* start = nullptr;
    std::size_t count = 0;
};

class container_notes {
public:
    static constexpr std::size_t scanned_before_notes = 32'768;  // in elements, members or places of the document
    static constexpr std::size_t fewest_items = 16;              // of a container that gets a note
    static constexpr std::size_t fewest_places = 256;            // of a raw container that gets an index
    // Indexing costs about as much as this many scans.
    static constexpr std::uint32_t scans_by_key = 16;
    static constexpr std::uint32_t scans_by_value = 4;

    [[nodiscard]] container_note& of(const value& container) { return notes_[identity_of(container)]; }
    [[nodiscard]] const container_note* find(const value& container) const {
        const auto found = notes_.find(identity_of(container));
        return found == notes_.end() ? nullptr : &found->second;
    }

    std::unordered_map<const void*, spare_room> room_behind;  // by the end of a result of machine::extended

private:
    struct identity {
        const void* data;  // null for a raw container
        std::size_t size_or_place;
        bool operator==(const identity&) const = default;
    };
    struct identity_hash {
        std::size_t operator()(const identity& key) const noexcept { return std::hash<const void*>{}(key.data) + key.size_or_place; }
    };

    static identity identity_of(const value& container) noexcept {
        if (container.what == kind::list) return {container.items.data, container.items.size};
        if (container.what == kind::object) return {container.entries.data, container.entries.size};
        return {nullptr, container.at};
    }

    std::unordered_map<identity, container_note, identity_hash> notes_;
};

}  // namespace mqb::core::expressions
