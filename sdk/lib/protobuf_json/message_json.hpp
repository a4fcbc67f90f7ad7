// Writes a serialized message as JSON. libprotobuf's own writer changed its order and its defaults between releases.
#pragma once

#include "protobuf_json/json_style.hpp"
#include "protobuf_json/library.hpp"
#include "protobuf_json/wire_reader.hpp"

namespace mqb::protobuf_json {

inline constexpr std::size_t max_printed_bytes = 64 << 20;
inline constexpr std::int64_t max_printed_fields = 1'000'000;

// Of a single value, which is not packed.
wire_type wire_type_of(const pb::FieldDescriptor& field);

// Unknown fields, extensions, groups and a Value without a kind are left out. `pool` has the types of Any values. Throws error.
std::string message_json(const pb::DescriptorPool& pool, const pb::Descriptor& type, std::string_view bytes, json_style style);

}  // namespace mqb::protobuf_json
