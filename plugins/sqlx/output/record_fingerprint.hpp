// Tells apart the Kafka records that steps have made of one change, and is the same when the capture repeats that change.
#pragma once

#include "outgoing.hpp"

#include <mqb/sdk/broker/headers.hpp>

namespace mqb::sqlx {

// The id does not pass Kafka with `plain_headers`. It counts only if a step has removed the key, so that two parts can be equal.
// Positions store the result.
inline std::string record_fingerprint(const outgoing& item, bool has_target_key) {
    const bool has_lost_key = !has_target_key && !(item.metadata("postgres.key").empty() && item.metadata("mysql.key").empty());
    if (has_lost_key) return broker::hex_of(item.message.id().data());
    std::string_view payload = item.message.text();
    // Debezium's event ends with the time at which it was made.
    if (!item.metadata("cdc.encodings").empty()) payload = payload.substr(0, payload.rfind(R"(,"transaction":null,"op":)"));
    return broker::hex_of(sdk::id_from_text(payload).data());
}

}  // namespace mqb::sqlx
