// The factory of each transform. `part` is the key or the value, for a class with the suffixes $Key and $Value.
#pragma once

#include "transform.hpp"

namespace mqb::connect {

using record_part = datum record::*;
using transform_factory = step(settings& properties, record_part part);

// field_transforms.cpp
transform_factory extract_field, flatten, header_from, hoist_field, insert_field, replace_field, set_schema_metadata, value_to_key;
// type_transforms.cpp
transform_factory cast, mask_field, timestamp_converter;
// record_transforms.cpp
transform_factory drop_headers, filter, insert_header, regex_router, timestamp_router;
// unwrap.cpp, outbox.cpp and table_router.cpp
transform_factory extract_new_record_state, event_router, by_logical_table_router;

// Debezium recognizes an event by the name of its schema. Warns about a value without a schema.
bool is_change_event(record& item);

}  // namespace mqb::connect
