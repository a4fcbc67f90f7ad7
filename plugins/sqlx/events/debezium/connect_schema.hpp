// Kafka Connect's JSON schemas for Debezium's keys and events. A key's schema decides its partition, so each byte must match.
#pragma once

#include "column_field.hpp"

namespace mqb::sqlx::events::debezium {

std::string_view connector_name(server_kind server) noexcept;

// Each returns `{"schema":…,"payload":`.
std::string key_prefix(std::string_view topic, std::span<const column_field> fields, std::span<const std::size_t> key);
std::string event_prefix(std::string_view topic, std::span<const column_field> fields, server_kind server);
std::string log_message_key_prefix();
std::string log_message_prefix(const field_type& content);

}  // namespace mqb::sqlx::events::debezium
