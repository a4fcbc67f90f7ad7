// Sends a header whose name happens to begin with the target's own prefix, such as `mqtt.topic` from Kafka to MQTT.
#pragma once

#include <mqb/sdk/broker/plain_headers.hpp>

namespace mqb::support {

// Whether the key has the dialect's prefix, but is none of the keys that an input gives to the fields of that protocol.
inline bool is_prefixed_header(const sdk::broker::dialect& target, std::string_view key) noexcept {
    return key.starts_with(target.prefix) && key != "kafka.key_form" && !sdk::broker::is_internal_key(key);
}

// As broker::each_header, which takes every key with the prefix for a field, and drops it if there is no such field.
void each_header_with_prefixed(const sdk::broker::header_settings& settings, const sdk::broker::dialect& target, sdk::message_view message,
                               sdk::broker::omissions& left_out, const auto& field, const auto& header) {
    const auto field_or_header = [&](const sdk::metadata_entry& entry) -> bool {
        if (!is_prefixed_header(target, entry.key())) return field(entry);
        header(entry.key(), entry);
        return true;
    };
    sdk::broker::each_header(settings, target, message, left_out, field_or_header, header);
}

}  // namespace mqb::support
