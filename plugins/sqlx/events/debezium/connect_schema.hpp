// Kafka Connect's JSON schemas for Debezium's keys and events. A key's schema decides its partition, so each byte must match.
#pragma once

#include "column_field.hpp"
#include "types/connect_schema.hpp"

namespace mqb::sqlx::events::debezium {

std::string_view connector_name(server_kind server) noexcept;

// For an array, that of its elements.
types::connect_schema scalar_schema(const field_type& field, bool is_optional);
types::connect_schema key_schema(std::string_view topic, std::span<const column_field> fields, std::span<const std::size_t> key);
types::connect_schema event_schema(std::string_view topic, std::span<const column_field> fields, server_kind server);

// Each returns `{"schema":…,"payload":`.
std::string log_message_key_prefix();
std::string log_message_prefix(const field_type& content);

}  // namespace mqb::sqlx::events::debezium
