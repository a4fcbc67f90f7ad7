// The .proto files that Confluent's serializers import without registering a reference.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace mqb::protobuf_json {

std::optional<std::string> known_proto_file(std::string_view path);

}  // namespace mqb::protobuf_json
