// Writes the JSON forms of Protobuf's scalars, times and field paths.
#pragma once

#include "protobuf_json/json_style.hpp"
#include "protobuf_json/library.hpp"
#include "protobuf_json/scalars.hpp"
#include "protobuf_json/wire_reader.hpp"

namespace mqb::protobuf_json {

struct value_without_json : error {
    value_without_json()
        : error("the record has a value without a JSON form, such as a timestamp out of range or an Any of an unknown type") {}
};

// Bytes that are not UTF-8 are left out.
void append_string(std::string& json, std::string_view text);
// For a field that is neither a message nor a group.
void append_scalar(std::string& json, const pb::FieldDescriptor& field, const wire_field& value, json_style style);
// What such a field holds while it is not set.
void append_default(std::string& json, const pb::FieldDescriptor& field, json_style style);
// These two throw value_without_json.
void append_timestamp(std::string& json, const seconds_and_nanos& time);
void append_duration(std::string& json, const seconds_and_nanos& time);
// A path of a FieldMask in lowerCamelCase.
std::string camel_case_path(std::string_view path);

}  // namespace mqb::protobuf_json
