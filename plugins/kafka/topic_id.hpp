// The id that tells a topic from an earlier one of the same name.
#pragma once

#include "client.hpp"

namespace mqb::kafka {

inline constexpr bool can_fetch_topic_id = RD_KAFKA_VERSION >= 0x02030000;

// In base64. Brokers before Kafka 2.8 report zeros.
std::string fetch_topic_id(const client& connection, const std::string& topic, int timeout_ms);

}  // namespace mqb::kafka
