// Implements `validate: true` of the transform middleware by adding the json_schema plugin after it.
#pragma once

#include "host/config/endpoint_shape.hpp"

#include <vector>

namespace mqb::config {

// An added entry has the position and the path of its transform, so that errors point to what the user wrote.
void add_schema_validators(std::vector<typed_config>& middlewares);

}  // namespace mqb::config
