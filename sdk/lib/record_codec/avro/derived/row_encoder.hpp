// Encodes JSON, whose values have their plain forms, with a derived schema. Nothing is rounded.
#pragma once

#include "column.hpp"

#include "types/json_nulls.hpp"

namespace mqb::schema_registry::avro {

// Appends the record. Returns false and appends nothing if the row does not fit, which `widen` may change. Throws invalid.
bool try_encode_row(const column& root, const json::node& row, const types::json_nulls& nulls, std::string& to);
// Throws invalid instead, which names the field and both types.
void encode_row(const column& root, const json::node& row, const types::json_nulls& nulls, std::string& to);

}  // namespace mqb::schema_registry::avro
