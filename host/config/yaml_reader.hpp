// yaml_reader: the events of one YAML document.
#pragma once

#include "host/config/finding.hpp"
#include "host/config/tree_builder.hpp"

#include <string>

namespace mqb::config {

inline constexpr std::size_t max_yaml_token_bytes = 512U << 10U;  // of a string, or of all between two brackets

// Throws `unreadable`. An empty text makes a null.
void read_yaml(const std::string& text, tree_builder& to, findings& warnings);

}  // namespace mqb::config
