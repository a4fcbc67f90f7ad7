// libprotobuf's JSON parser accepts bare keys, single quotes, trailing commas, any escape, control characters and numbers such as `1.`.
#pragma once

#include <string>
#include <string_view>

namespace mqb::protobuf_json {

// Rewrites a text that the library has accepted as standard JSON. For any other text, the result is unspecified.
std::string with_standard_syntax(std::string_view text);

}  // namespace mqb::protobuf_json
