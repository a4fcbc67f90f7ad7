// The metadata that gives the cause and the origin of a dead letter.
#pragma once

#include "core/metadata_edit.hpp"

#include <cstdint>
#include <string_view>

namespace mqb::core {

struct letter_cause {
    std::string_view error;
    std::string_view route;
    std::uint64_t failed_at_ns = 0;  // since 1970
};

// Adds the cause, and the message's origin. No output publishes mqb.src.NAME, so each such entry that locates the message at its source
// is copied to mq_bridge.dlq.source.NAME. Null if the result would exceed the bounds of a metadata block.
[[nodiscard]] counted_block dead_letter_metadata(const buffer& metadata, const letter_cause& cause);

// Adds each string of the JSON object `origin` as mqb.src.NAME, unless that key is present. Null if nothing can be added.
[[nodiscard]] counted_block with_source_entries(const buffer& metadata, std::string_view origin);

}  // namespace mqb::core
