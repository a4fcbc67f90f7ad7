// How a step passes on a marker, by which a capture tells a mirror about a whole table (docs/tasks/mirror-a-database.md#steps).
#pragma once

#include "payload/expanding_consumer.hpp"

#include "changes/markers.hpp"

#include <mqb/sdk/metadata_writer.hpp>

namespace mqb::payload {

inline bool is_marker(const mqb_message& message) { return changes::is_marker(sdk::message_view(&message)); }

// The marker's metadata behind a step whose rows may not have the columns that it lists.
inline sdk::metadata_block reshaped_metadata(const mqb_message& marker) {
    sdk::metadata_block metadata{sdk::metadata_view(marker.metadata)};
    metadata.text("mqb.reshaped", "true");
    return metadata;
}

// Adds the batch's next message, a marker, as its own only member.
inline void forward_marker(mqb_message marker, expanding_batch& batch, part& target) {
    const sdk::metadata_block metadata = reshaped_metadata(marker);
    target.bytes.emplace_back().append(sdk::view(metadata.buffer()));
    marker.metadata = sdk::borrowed(target.bytes.back().text());
    batch.tallies[batch.next].count = 1;
    batch.tallies[batch.next].left = 1;
    target.messages.push_back(marker);
    target.index.push_back(batch.next);
}

}  // namespace mqb::payload
