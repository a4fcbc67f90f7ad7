// Decides whether a durable consumer can go back because an output has lost commits.
#pragma once

#include "jetstream.hpp"

namespace mqb::nats {

// Whether the consumer must be recreated to deliver the sequences in (after, last]. Throws rejected if the stream lacks some of them.
inline bool needs_rewind(sdk::host_ref host, const stream_info& stream, const consumer_info& reader, std::int64_t after,
                         std::int64_t last) {
    const bool has_passed = reader.delivered_sequence > after;
    const bool has_holes = stream.messages <= stream.last_sequence - stream.first_sequence;
    if (stream.last_sequence < last) throw sdk::rejected("the stream now ends at sequence ", stream.last_sequence);
    if (stream.first_sequence > after + 1) throw sdk::rejected("the stream now begins at sequence ", stream.first_sequence);
    if (stream.has_limits_retention) {
        if (has_holes) host.warning("messages were deleted from the middle of the stream; any lost one among them is not written again");
        return has_passed;
    }
    // A work queue redelivers all that it has. Under interest retention, deleting a consumer discards its unread messages.
    if (!has_passed || (stream.is_work_queue && !has_holes)) return false;
    throw sdk::rejected("the stream removes acknowledged messages, because its retention is not `limits`");
}

}  // namespace mqb::nats
