// The codec for Protobuf records.
#pragma once

#include "codec.hpp"
#include "protobuf_json/json_style.hpp"

namespace mqb::schema_registry {

// `message`: the full name of the type that encode writes; empty: that of the hints, or the first in the file. Throws invalid.
std::unique_ptr<codec> make_protobuf_codec(const schema_set& schemas, const std::string& message,
                                           protobuf_json::json_style style = protobuf_json::json_style::complete);

}  // namespace mqb::schema_registry
