// A method that Protobuf descriptors describe, and the conversion of its messages.
#pragma once

#include "protobuf_json/json_style.hpp"

#include <mqb/sdk/json.hpp>

#include <memory>

namespace mqb::grpc::dynamic {

struct decoded_response {
    std::string json;
    bool omits_data = false;  // such as fields that the descriptors lack
};

// Threads: one at a time.
class method {
public:
    // Takes a serialized FileDescriptorSet, whose files may be in any order. Throws bad_config.
    method(const std::string& descriptor_set, const std::string& service_name, const std::string& method_name,
           protobuf_json::json_style style);
    ~method();

    const std::string& path() const noexcept { return path_; }
    bool streams_requests() const noexcept;
    bool streams_responses() const noexcept;
    // In the notation of sdk/lib/types, or empty.
    std::string response_types() const;

    // These throw rejected. A result is valid until the next conversion in the same direction.
    std::string_view encode(const sdk::json_value& request, bool has_types = false);
    std::string_view encode(std::string_view json, std::string_view notation);
    const decoded_response& decode(std::string_view response);

private:
    struct state;
    std::unique_ptr<state> state_;
    std::string path_;
    protobuf_json::json_style style_;
};

}  // namespace mqb::grpc::dynamic
