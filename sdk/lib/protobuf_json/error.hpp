// A value that cannot be converted between Protobuf and JSON. The text quotes no values.
#pragma once

#include <stdexcept>

namespace mqb::protobuf_json {

struct error : std::runtime_error {
    using runtime_error::runtime_error;
};

// libprotobuf's JSON parser would accept the value and change it.
struct changed_value : error {
    using error::error;
};

// The values of a text cannot be checked. It is not an `error`, after which the check would continue.
struct unreadable_json : std::runtime_error {
    using runtime_error::runtime_error;
};

}  // namespace mqb::protobuf_json
