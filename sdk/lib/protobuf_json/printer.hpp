// Converts Protobuf to JSON in bounded time and memory.
#pragma once

#include "protobuf_json/canonical_check.hpp"
#include "protobuf_json/error.hpp"
#include "protobuf_json/message_json.hpp"

#include <google/protobuf/dynamic_message.h>
#include <google/protobuf/util/type_resolver.h>

#include <map>
#include <string_view>

namespace mqb::protobuf_json {

struct printed_message {
    std::string json;
    std::size_t hidden_parts = 0;  // messages in it whose JSON form may drop or add something
    bool omits_data = false;       // unknown fields, extensions, groups, or values that the mapping cannot express
};

// The functions throw error. The pool must outlive it. Threads: one at a time.
class printer {
public:
    explicit printer(const pb::DescriptorPool& pool);

    std::unique_ptr<pb::Message> parse(const pb::Descriptor& type, std::string_view bytes);
    printed_message print(const pb::Message& message, json_style style);
    // The same as both, but much faster for usual bytes.
    printed_message print(const pb::Descriptor& type, std::string_view bytes, json_style style);

    pb::util::TypeResolver* resolver() const noexcept { return resolver_.get(); }
    static std::string url_of(const pb::Descriptor& type);

private:
    void inspect(const pb::Message& message, int depth, printed_message& result);
    bool is_in_proto3_file(const pb::Descriptor& type);

    const pb::DescriptorPool& pool_;
    pb::DynamicMessageFactory factory_;
    const std::unique_ptr<pb::util::TypeResolver> resolver_;
    std::map<const pb::FileDescriptor*, bool> is_proto3_;  // current libraries answer this slowly
    canonical_check canonical_;
    std::int64_t fields_left_ = 0;
};

}  // namespace mqb::protobuf_json
