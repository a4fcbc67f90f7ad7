// Protobuf editions, which libprotobuf 3.21 predates, expressed in proto3. Both functions throw error.
#pragma once

#include <google/protobuf/descriptor.pb.h>

#include <optional>
#include <string>

namespace mqb::protobuf_json {

// A text that the proto3 parser takes, with the same line numbers. None: the source declares no edition.
std::optional<std::string> edition_as_proto3(const std::string& source);
// Replaces the features of a file with `optional` and `packed`.
void lower_edition(google::protobuf::FileDescriptorProto& file);

}  // namespace mqb::protobuf_json
