// Prepares a payload with encoded values, such as `binary as hex`, for the fields of a message.
#pragma once

#include "protobuf_json/library.hpp"
#include "types/schema_cache.hpp"
#include "types/type.hpp"

#include <optional>

namespace mqb::protobuf_json {

// A value stays encoded if its field takes that form, as an int64 takes milliseconds. Threads: one at a time.
class payload_adapter {
public:
    explicit payload_adapter(const pb::Descriptor& type) : type_(type) {}

    // `notation` may be empty. The result is valid until the next call. Throws error.
    std::string_view adapt(std::string_view payload, std::string_view notation);

private:
    const pb::Descriptor& type_;
    types::schema_cache<std::optional<types::field>> encodings_;
    std::string adapted_;
};

}  // namespace mqb::protobuf_json
