// Adds files and their imports to a pool. The functions throw sdk::bad_config.
#pragma once

#include "protobuf_json/library.hpp"

#include <google/protobuf/descriptor.pb.h>

#include <functional>
#include <vector>

namespace mqb::protobuf_json {

// Returns the file with this name, or throws.
using file_finder = std::function<pb::FileDescriptorProto(const std::string& name)>;

// Calls `find` for each file that the pool lacks.
const pb::FileDescriptor& build_file(pb::DescriptorPool& pool, const std::string& name, const file_finder& find, int depth = 0);
// Takes a serialized FileDescriptorSet, whose files may be in any order.
std::vector<const pb::FileDescriptor*> build_descriptor_set(pb::DescriptorPool& pool, const std::string& bytes);

}  // namespace mqb::protobuf_json
