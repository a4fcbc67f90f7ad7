// Recognises a tombstone, also after a transport that has no null payloads.
#pragma once

#include "core/metadata_edit.hpp"

namespace mqb::core {

[[nodiscard]] inline bool is_tombstone(const buffer& payload, const buffer& metadata) noexcept {
    constexpr std::string_view marker = "mqb.kafka.tombstone";  // the same for every protocol
    return payload.size == 0 && (payload.is_null() || text_of(metadata, marker) == "true");
}

}  // namespace mqb::core
