// Warns about a filter that reads a payload field which an earlier mapping has removed.
#pragma once

#include "host/config/endpoint_shape.hpp"

#include <vector>

namespace mqb::config {

// `steps` are middlewares in the order in which a message passes them.
void warn_of_removed_fields(const std::vector<typed_config>& steps, findings& to);

}  // namespace mqb::config
