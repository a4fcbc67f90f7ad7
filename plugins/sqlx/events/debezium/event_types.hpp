// The metadata that describes the values of a table's events.
#pragma once

#include "column_field.hpp"

namespace mqb::sqlx::events::debezium {

// The value of cdc.encodings.
std::string encodings_of(std::span<const column_field> fields);
// The value of mqb.types.
std::string event_notation(const table_definition& table, std::span<const column_field> fields, server_kind server, bool has_schema);

}  // namespace mqb::sqlx::events::debezium
