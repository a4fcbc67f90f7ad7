// Selects the example of a component from its surface, and writes it as YAML.
#pragma once

#include "host/config/schema.hpp"

#include <boost/json/value.hpp>

namespace mqb::host {

// The side of `stdin` or `stdout`, which are the endpoint `file` without a path; 0 for any other name.
[[nodiscard]] std::uint32_t standard_stream_side(std::string_view type) noexcept;
[[nodiscard]] std::string standard_stream_summary(std::uint32_t side);

// Null if there is none. It lives as long as the schema.
[[nodiscard]] const boost::json::value* find_example(const config::schema& options, const std::string& type, std::uint32_t side);

// The lines of `key: value`. `prefix` starts the first line, and its length is the indentation.
[[nodiscard]] std::string example_yaml(const std::string& prefix, std::string_view key, const boost::json::value& value);

}  // namespace mqb::host
