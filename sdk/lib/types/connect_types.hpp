// The logical types of values as Kafka Connect's JSON converter writes them.
#pragma once

#include "connect_schema.hpp"
#include "type.hpp"

namespace mqb::types {

// For the name of a logical type of Connect or Debezium. Empty for a Decimal, which needs its parameters, and for a type that has no
// counterpart, such as a duration or a geometry.
std::optional<value_type> connect_logical_type(std::string_view name) noexcept;

// Without its children. A logical type without a counterpart has the type of its representation.
value_type value_type_of(const connect_schema& schema) noexcept;
field field_of(const connect_schema& schema);
// The type of {"schema": …, "payload": …}.
field connect_record_of(field payload);

}  // namespace mqb::types
