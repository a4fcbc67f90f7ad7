// Converts JSON to Protobuf. libprotobuf's own parser rounds numbers, drops nulls from lists and flattens nested lists without an error.
#pragma once

#include "protobuf_json/error.hpp"

#include <mqb/sdk/json.hpp>

#include <google/protobuf/descriptor.h>

namespace mqb::protobuf_json {

struct encode_options {
    bool omits_defaults = false;         // of fields without presence; a reader gets the same values either way
    bool takes_numbers_as_text = false;  // a string is the only field that holds a decimal exactly
};

// Appends the serialized message. `pool` has the types of Any values, and the generated pool as its underlay.
// Throws error, which names the field by its JSON pointer.
void encode(const google::protobuf::DescriptorPool& pool, const google::protobuf::Descriptor& type, const sdk::json_value& value,
            std::string& output, encode_options options = {});

// For a value that libprotobuf's parser has accepted, also in forms outside the standard mapping. Throws changed_value.
void refuse_changed_values(const google::protobuf::DescriptorPool& pool, const google::protobuf::Descriptor& type,
                           const sdk::json_value& value);
// The same for a text of any size, in any syntax that libprotobuf accepts. Also throws unreadable_json.
void refuse_changed_values_in_text(const google::protobuf::DescriptorPool& pool, const google::protobuf::Descriptor& type,
                                   std::string_view json);

}  // namespace mqb::protobuf_json
