// Recognises the bytes that libprotobuf would parse and write again without a change in their JSON, as most producers' are.
#pragma once

#include "protobuf_json/library.hpp"
#include "protobuf_json/wire_reader.hpp"

#include <unordered_map>

namespace mqb::protobuf_json {

// Threads: one at a time.
class canonical_check {
public:
    // True only for a valid message of proto3 whose JSON has all of its data. False decides nothing.
    bool accepts(const pb::Descriptor& type, std::string_view bytes);

private:
    bool accepts_message(const pb::Descriptor& type, std::string_view bytes, int depth);
    bool accepts_value(const pb::FieldDescriptor& field, const wire_field& value, int depth);
    bool is_plain(const pb::Descriptor& type);

    std::unordered_map<const pb::Descriptor*, bool> is_plain_;
    std::int64_t fields_left_ = 0;
};

}  // namespace mqb::protobuf_json
