// Reads one value of a planned configuration or a schema as text.
#pragma once

#include <boost/json/value.hpp>

#include <string>
#include <string_view>

namespace mqb::config {

// Both return a string without its quotes, any other value as JSON, and an empty string if the value is not set.
[[nodiscard]] std::string member_text(const boost::json::value& parent, std::string_view key);
[[nodiscard]] std::string option_text(std::string_view config, std::string_view key);

}  // namespace mqb::config
