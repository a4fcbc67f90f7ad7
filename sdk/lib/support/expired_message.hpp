// A broker confirms a message whose expiry has passed, and then discards it. An output refuses such a message, so that it is kept.
#pragma once

#include <mqb/sdk/broker/association.hpp>
#include <mqb/sdk/metadata_text.hpp>
#include <mqb/sdk/status.hpp>

namespace mqb::support {

// Throws rejected, except for a message of an association, which keeps track of its own deadlines.
inline void refuse_expired(sdk::message_view message, std::int64_t expiry_ms) {
    if (message.metadata().get(sdk::broker::association::role_key)) return;
    std::string time;
    sdk::append_rfc3339(time, sdk::time_point::from_ms(expiry_ms));
    throw sdk::rejected("the message expired at ", time, ", so the broker would discard it; a replay sends it without its expiry");
}

}  // namespace mqb::support
