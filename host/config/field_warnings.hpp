// Warns about a step that reads a payload field which messages probably lack at that point.
#pragma once

#include "core/registry.hpp"
#include "host/config/endpoint_shape.hpp"

#include <vector>

namespace mqb::config {

// `steps` are middlewares in the order in which a message passes them.
void warn_of_missing_fields(const std::vector<typed_config>& steps, const core::CustomMiddlewareFactory& types, findings& to);

}  // namespace mqb::config
