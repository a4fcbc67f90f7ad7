// What an MQTT 5 broker announces in its CONNACK. A broker of 3.1.1 announces nothing, and is taken to support everything.
#pragma once

#include "config.hpp"

#include <mosquitto.h>

namespace mqb::mqtt {

// libmosquitto itself obeys the Receive Maximum. No topic aliases or subscription identifiers are sent.
struct capabilities {
    int max_qos = 2;
    bool has_retention = true, has_wildcards = true, has_shared_subscriptions = true;
    std::uint32_t max_packet_size = 0;  // 0: no limit
    std::uint16_t receive_maximum = UINT16_MAX;
    // In seconds, where the broker overrides the client's values.
    std::optional<std::uint32_t> session_expiry;
    std::optional<std::uint16_t> keep_alive;

    static capabilities of(const mosquitto_property* connack);

    // All throw bad_config for what the broker at `address` does not support.
    void check_filter(const std::string& filter, std::string_view address) const;
    void check_will(const config& options, std::string_view address) const;
    void check_publishing(const config& options, std::string_view address) const;
};

}  // namespace mqb::mqtt
