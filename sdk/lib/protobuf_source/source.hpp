// Parses the text of a .proto file.
#pragma once

#include <google/protobuf/descriptor.pb.h>

namespace mqb::protobuf_json {

// A result with the syntax "editions" needs lower_edition. Throws error, which names the line.
google::protobuf::FileDescriptorProto parse_source(const std::string& source);

}  // namespace mqb::protobuf_json
