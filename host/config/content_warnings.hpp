// Warnings about what a schema or a template in an option contains, which the option's own schema cannot declare.
#pragma once

#include "host/config/endpoint_shape.hpp"

#include <string_view>

namespace mqb::config {

// `json` is the valid configuration of `what`, with its defaults.
void warn_of_content(const typed_config& what, std::string_view json, findings& to);

}  // namespace mqb::config
