// Recognises a marker, by which a capture tells a mirror about a whole table (docs/tasks/mirror-a-database.md#steps).
#pragma once

#include "core/metadata_edit.hpp"

namespace mqb::core {

inline constexpr std::string_view table_marker_key = "mqb.marker";

// A step that reads or changes payloads passes it on.
[[nodiscard]] inline bool is_table_marker(const message& subject) noexcept {
    return subject.payload.size == 0 && has_key(subject.metadata, table_marker_key);
}

// The entry by which such a step tells the mirror that the rows may not have the columns that the marker lists.
inline constexpr text_edit reshaped_entry{"mqb.reshaped", "true"};

// False if the metadata has no room for it.
inline bool mark_as_reshaped(message& marker, std::vector<counted_block>& blocks) {
    counted_block block = edited(marker.metadata, {&reshaped_entry, 1});
    if (block.get().is_null()) return false;
    marker.metadata = blocks.emplace_back(std::move(block)).get();
    return true;
}

}  // namespace mqb::core
