// The error for a Kafka record that a middleware cannot convert.
#pragma once

#include <mqb/sdk.hpp>

namespace mqb::payload {

// Empty unless the message comes from a Kafka input with source_metadata.
inline std::string kafka_place(const mqb_message& message) {
    const sdk::metadata_view metadata = sdk::message_view(&message).metadata();
    std::string place;
    for (const std::string_view part : {"topic", "partition", "offset"}) {
        const auto entry = metadata.get(sdk::join("mqb.src.kafka_", part));
        if (!entry) return {};
        place += sdk::join(place.empty() ? "" : ", ", part, ' ', sdk::text_form(*entry));
    }
    return place + ": ";
}

// A route that stops abandons its messages in flight, so the committed offset can lie before the record that is named.
inline std::string conversion_error(const mqb_message& message, std::string_view cause) {
    const std::string place = kafka_place(message);
    if (place.empty()) return std::string(cause);
    return sdk::join(place, cause, " (if this stops the route, give the route `on_error: dead_letter`; ",
                     "moving the offset can skip earlier records that are not yet written)");
}

}  // namespace mqb::payload
