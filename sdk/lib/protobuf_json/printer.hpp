// Converts Protobuf to JSON in bounded time and memory.
#pragma once

#include "protobuf_json/error.hpp"

#include <google/protobuf/dynamic_message.h>
#include <google/protobuf/util/json_util.h>
#include <google/protobuf/util/type_resolver.h>

#include <string_view>

namespace mqb::protobuf_json {

namespace pb = google::protobuf;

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
    printed_message print(const pb::Message& message, const pb::util::JsonPrintOptions& options);

    pb::util::TypeResolver* resolver() const noexcept { return resolver_.get(); }
    static std::string url_of(const pb::Descriptor& type);

private:
    void inspect(const pb::Message& message, int depth, printed_message& result);

    const pb::DescriptorPool& pool_;
    pb::DynamicMessageFactory factory_;
    const std::unique_ptr<pb::util::TypeResolver> resolver_;
    std::int64_t fields_left_ = 0;
};

}  // namespace mqb::protobuf_json
