// Lists the keys of a metadata block, and marks an entry of a new block as binary.
#pragma once

#include "core/metadata_edit.hpp"

#include <string_view>
#include <vector>

namespace mqb::core {

inline constexpr std::uint8_t metadata_bytes_type = 1;

// Removes the first entry from the bytes of a block. False at the end, or at a malformed entry.
[[nodiscard]] bool take_metadata_entry(std::string_view& rest, std::string_view& key, metadata_entry& content) noexcept;
// Replaces the content of `keys`. They point into the block.
void list_keys(const buffer& block, std::vector<std::string_view>& keys);

// Gives the last entry of `key` the type bytes. The block must not have been shared yet.
void mark_as_bytes(const counted_block& block, std::string_view key) noexcept;
// The same for any type.
void set_entry_type(const counted_block& block, std::string_view key, std::uint8_t type) noexcept;

// An input notes in `PROTOCOL.key_form` how `key` is encoded. An output would apply that note to a new key too.
[[nodiscard]] inline bool describes_record_key(std::string_view key) noexcept { return key.ends_with(".key_form"); }

[[nodiscard]] inline bool is_valid_metadata_key(std::string_view key) noexcept {
    return !key.empty() && key.size() <= UINT16_MAX && key.find('\0') == std::string_view::npos;
}

}  // namespace mqb::core
