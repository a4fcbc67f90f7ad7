// Recognises a tombstone, also after a transport that has no null payloads.
#pragma once

#include "core/metadata_edit.hpp"

namespace mqb::core {

// Such a transport carries an empty payload and the entry `mqb.PROTOCOL.tombstone: true`.
[[nodiscard]] bool has_tombstone_marker(const buffer& metadata) noexcept;

[[nodiscard]] inline bool is_tombstone(const buffer& payload, const buffer& metadata) noexcept {
    return payload.size == 0 && (payload.is_null() || has_tombstone_marker(metadata));
}

}  // namespace mqb::core
