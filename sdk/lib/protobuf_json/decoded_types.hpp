// The logical types of a message that message_json has written with its default values.
#pragma once

#include "protobuf_json/json_style.hpp"
#include "protobuf_json/library.hpp"

namespace mqb::protobuf_json {

// In the notation of sdk/lib/types. Empty unless the message is an object with fixed members.
std::string decoded_types(const pb::Descriptor& type, json_style style);

}  // namespace mqb::protobuf_json
