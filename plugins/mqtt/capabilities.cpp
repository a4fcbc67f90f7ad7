#include "capabilities.hpp"

#include <mqtt_protocol.h>

namespace mqb::mqtt {

capabilities capabilities::of(const mosquitto_property* connack) {
    const auto byte_or = [connack](int identifier, std::uint8_t value) {
        mosquitto_property_read_byte(connack, identifier, &value, false);
        return value;
    };
    capabilities announced;
    announced.max_qos = byte_or(MQTT_PROP_MAXIMUM_QOS, 2);
    announced.has_retention = byte_or(MQTT_PROP_RETAIN_AVAILABLE, 1) != 0;
    announced.has_wildcards = byte_or(MQTT_PROP_WILDCARD_SUB_AVAILABLE, 1) != 0;
    announced.has_shared_subscriptions = byte_or(MQTT_PROP_SHARED_SUB_AVAILABLE, 1) != 0;
    mosquitto_property_read_int32(connack, MQTT_PROP_MAXIMUM_PACKET_SIZE, &announced.max_packet_size, false);
    mosquitto_property_read_int16(connack, MQTT_PROP_RECEIVE_MAXIMUM, &announced.receive_maximum, false);
    if (std::uint32_t seconds = 0; mosquitto_property_read_int32(connack, MQTT_PROP_SESSION_EXPIRY_INTERVAL, &seconds, false))
        announced.session_expiry = seconds;
    if (std::uint16_t seconds = 0; mosquitto_property_read_int16(connack, MQTT_PROP_SERVER_KEEP_ALIVE, &seconds, false))
        announced.keep_alive = seconds;
    return announced;
}

// A broker may accept such a filter, and take it as a literal topic.
void capabilities::check_filter(const std::string& filter, std::string_view address) const {
    if (!has_shared_subscriptions && filter.starts_with("$share/"))
        throw sdk::bad_config("topic: ", address, " does not support shared subscriptions, so \"", filter,
                              "\" would receive nothing; remove $share/GROUP/ and run one input");
    if (!has_wildcards && filter.find_first_of("+#") != std::string::npos)
        throw sdk::bad_config("topic: ", address, " does not support wildcards, so \"", filter,
                              "\" would receive nothing; list the topics");
}

void capabilities::check_will(const config& options, std::string_view address) const {
    if (!options.last_will) return;
    if (options.last_will->qos > max_qos) throw sdk::bad_config(address, " does not support the will's QoS; lower last_will.qos");
    if (options.last_will->retain && !has_retention)
        throw sdk::bad_config(address, " does not support retained messages; remove last_will.retain");
}

void capabilities::check_publishing(const config& options, std::string_view address) const {
    if (options.qos > max_qos) throw sdk::bad_config(address, " does not support qos: ", options.qos, "; set qos: ", max_qos);
    if (options.retain != retention::never && !has_retention)
        throw sdk::bad_config("retain: ", address, " does not support retained messages");
}

}  // namespace mqb::mqtt
