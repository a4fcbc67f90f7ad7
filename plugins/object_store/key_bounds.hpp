// The keys that a listing has passed.
#pragma once

#include <algorithm>
#include <string>

namespace mqb::object_store {

// Most stores list keys by their bytes, but a hierarchical namespace lists / before every other byte. A key that is still to come is
// beyond the last one in the store's order, whichever that is, so both orders are tracked.
struct key_bounds {
    static bool precedes_as_path(const std::string& left, const std::string& right) noexcept {
        const auto rank = [](unsigned char byte) { return byte == '/' ? -1 : int{byte}; };
        return std::ranges::lexicographical_compare(left, right, {}, rank, rank);
    }

    bool contains(const std::string& key) const noexcept {
        return key <= start_key || (key <= last_key && !precedes_as_path(last_path, key));
    }
    void add(const std::string& key) {
        last_key = std::max(last_key, key);
        if (precedes_as_path(last_path, key)) last_path = key;
    }

    std::string start_key;  // of a position that was set, or saved without last_path
    std::string last_key, last_path;
};

}  // namespace mqb::object_store
