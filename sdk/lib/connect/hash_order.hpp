// Connect holds a schemaless object in a HashMap, whose order determines the bytes of a key.
#pragma once

#include "record.hpp"

namespace mqb::connect {

// Orders the members as a HashMap with this initial capacity does. Nested objects are left alone.
void order_members(sdk::json_value& object, std::size_t capacity = 16);
// Orders the objects at every level, as JsonConverter does when it reads them.
void order_all_members(sdk::json_value& value);
// The same for the maps with string keys in a value with a schema. Returns whether a map of any kind has several entries.
bool order_maps(json_value& value, const data_schema& schema);
// Whether an object at any level has several members.
bool has_member_order(const sdk::json_value& value);

}  // namespace mqb::connect
