// The id that tells a topic from an earlier one of the same name.
#pragma once

#include "client.hpp"

namespace mqb::kafka {

inline constexpr bool can_fetch_topic_id = RD_KAFKA_VERSION >= 0x02030000;

// In base64. Brokers before Kafka 2.8 report zeros.
std::string fetch_topic_id(const client& connection, const std::string& topic, int timeout_ms);

// Brokers without ids give zeros, which are the letter A in base64.
inline bool is_topic_id(std::string_view text) noexcept { return text.find_first_not_of('A') != std::string_view::npos; }

}  // namespace mqb::kafka
