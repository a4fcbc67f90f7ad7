// A JSON object holds a key once, so an envelope stores the earlier values of a repeated key as mq_bridge.repeated.N.KEY, from N = 0.
#pragma once

#include <mqb/sdk/metadata.hpp>

#include <algorithm>
#include <iterator>
#include <string>
#include <string_view>
#include <vector>

namespace mqb::formats {

inline constexpr std::string_view repeated_key_prefix = "mq_bridge.repeated.";

// The keys under which an envelope stores the entries of a block. An object can serve one block after another.
class stored_keys {
public:
    void read(sdk::metadata_view block) {
        sorted_.clear();
        for (const sdk::metadata_entry entry : block) sorted_.push_back(entry.key());
        std::ranges::sort(sorted_, by_name_and_place);
    }

    // `entry` belongs to the block that was read last. The result is valid until the next call.
    // A key that already has the prefix is numbered too. Otherwise a sender could use it to pass a header that an input or a step refuses.
    std::string_view of(const sdk::metadata_entry& entry) {
        const std::string_view key = entry.key();
        const auto own = std::ranges::lower_bound(sorted_, key, by_name_and_place);
        const bool is_last = std::next(own) == sorted_.end() || *std::next(own) != key;
        if (is_last && !key.starts_with(repeated_key_prefix)) return key;
        const auto first = std::partition_point(sorted_.begin(), own, [key](std::string_view other) { return other != key; });
        return numbered_.assign(repeated_key_prefix).append(std::to_string(own - first)).append(".").append(key);
    }

private:
    // Sizes are compared first, because that is cheaper.
    static bool by_name_and_place(std::string_view left, std::string_view right) noexcept {
        if (left.size() != right.size()) return left.size() < right.size();
        const int order = left.compare(right);
        return order != 0 ? order < 0 : left.data() < right.data();
    }

    std::vector<std::string_view> sorted_;
    std::string numbered_;
};

// The inverse of stored_keys::of(). The result is a suffix of `stored`.
inline std::string_view restored_key(std::string_view stored) noexcept {
    if (!stored.starts_with(repeated_key_prefix)) return stored;
    const std::size_t dot = stored.find_first_not_of("0123456789", repeated_key_prefix.size());
    const bool has_number_and_key = dot > repeated_key_prefix.size() && dot < stored.size() - 1 && stored[dot] == '.';
    return has_number_and_key ? stored.substr(dot + 1) : stored;
}

}  // namespace mqb::formats
