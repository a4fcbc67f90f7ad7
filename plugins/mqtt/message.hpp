// message: a message as MQTT has it, both ways: with properties in MQTT 5, in an envelope of JSON in 3.1.1 (envelope.cpp).
#pragma once

#include "config.hpp"

#include <mqb/sdk/broker/headers.hpp>

#include <mosquitto.h>
#include <mqtt_protocol.h>

namespace mqb::mqtt {

inline constexpr std::string_view retain_key = "mqtt.retain";

struct incoming {
    broker::arrival head;
    std::string payload;
    bool needs_acknowledgement = false, is_retained = false, is_outside_filters = false;
    std::string topic = {};
};

struct property_list {
    mosquitto_property* first = nullptr;
    std::size_t size = 0;  // on the wire
    property_list() = default;
    property_list(const property_list&) = delete;
    ~property_list() { mosquitto_property_free_all(&first); }
};

// now: the wall clock, for what expires. `address` may be null.
void read_properties(const mosquitto_property* from, sdk::time_point now, broker::arrival& to, broker::omissions& left_out);
void write_properties(sdk::message_view from, const broker::addressing* address, const config& settings, sdk::time_point now,
                      property_list& to, broker::omissions& left_out);

// Returns the enclosed payload, or none if `payload` is no envelope.
std::optional<std::string> open_envelope(std::string_view payload, broker::arrival& to, broker::omissions& left_out);
// Empty: it has no metadata, and goes as it is.
std::string envelope_of(sdk::message_view message, const broker::addressing* address, broker::id_policy ids, broker::omissions& left_out);
// Counts the metadata that an envelope would have carried.
void omit_metadata(sdk::message_view message, const config& settings, broker::omissions& left_out);

}  // namespace mqb::mqtt
