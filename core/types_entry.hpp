// The metadata entry that holds the types of a payload (docs/details/types.md). Patterns and `$meta` do not include it.
#pragma once

#include "core/metadata_edit.hpp"

namespace mqb::core {

inline constexpr std::string_view types_entry_key = "mqb.types";

// Empty if the message has no types. Untyped messages pass here too, so the first scan reads only the sizes of most entries.
[[nodiscard]] inline std::string_view types_in(const buffer& metadata) noexcept {
    constexpr std::size_t head_size = 8;
    for (std::size_t at = 0; at + head_size + types_entry_key.size() < metadata.size;) {
        const std::uint8_t* const head = metadata.data + at;
        const std::uint32_t key_size = head[2] | std::uint32_t{head[3]} << 8U;
        if (key_size == types_entry_key.size() && std::memcmp(head + head_size, types_entry_key.data(), types_entry_key.size()) == 0)
            return text_of(metadata, types_entry_key);
        const std::uint32_t value_size =
            head[4] | std::uint32_t{head[5]} << 8U | std::uint32_t{head[6]} << 16U | std::uint32_t{head[7]} << 24U;
        at += head_size + key_size + value_size;
    }
    return {};
}

// Whether an application has changed the payload and copied the types of the old one.
[[nodiscard]] inline bool has_stale_types(const message& before, const message& after) noexcept {
    const std::string_view notation = types_in(after.metadata);
    return !notation.empty() && notation == types_in(before.metadata) && after.payload.text() != before.payload.text();
}

// An empty notation removes the entry.
[[nodiscard]] inline text_edit types_edit(std::string_view notation) noexcept {
    return {types_entry_key, notation.empty() ? std::string_view{} : notation};
}

}  // namespace mqb::core
