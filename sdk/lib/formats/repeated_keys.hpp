// A JSON object holds a key once, so an envelope stores the earlier values of a repeated key as mq_bridge.repeated.N.KEY, from N = 0.
#pragma once

#include <mqb/sdk/metadata.hpp>

#include <string>
#include <string_view>

namespace mqb::formats {

inline constexpr std::string_view repeated_key_prefix = "mq_bridge.repeated.";

// The key under which an envelope stores this entry of `block`. The result may point into `scratch`.
// A key that already has the prefix is numbered too. Otherwise a sender could use it to pass a header that an input or a step refuses.
inline std::string_view stored_key(sdk::metadata_view block, const sdk::metadata_entry& entry, std::string& scratch) {
    const std::string_view key = entry.key();
    std::size_t earlier = 0;
    bool is_numbered = key.starts_with(repeated_key_prefix);
    for (const sdk::metadata_entry other : block) {
        if (other.key() != key) continue;
        if (other.key().data() < key.data()) ++earlier;
        if (other.key().data() > key.data()) is_numbered = true;
    }
    if (!is_numbered) return key;
    return scratch.assign(repeated_key_prefix).append(std::to_string(earlier)).append(".").append(key);
}

// The inverse of stored_key(). The result is a suffix of `stored`.
inline std::string_view restored_key(std::string_view stored) noexcept {
    if (!stored.starts_with(repeated_key_prefix)) return stored;
    const std::size_t dot = stored.find_first_not_of("0123456789", repeated_key_prefix.size());
    const bool has_number_and_key = dot > repeated_key_prefix.size() && dot < stored.size() - 1 && stored[dot] == '.';
    return has_number_and_key ? stored.substr(dot + 1) : stored;
}

}  // namespace mqb::formats
