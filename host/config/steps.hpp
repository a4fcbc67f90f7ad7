// Assigns the steps of a route to its input and output, and checks the order of steps.
#pragma once

#include "core/registry.hpp"
#include "host/config/endpoint_shape.hpp"

#include <vector>

namespace mqb::config {

// Steps join the input up to the first one that needs an output; that one and the rest join the output. A step that fits neither is
// reported and left out. All three lists run from last to first.
// Only on the output can a message leave the route for a backoff. So a step that has a `retry` inside starts the output too, if the
// steps from there on work the same on both sides and no handler would come before them.
void assign_route_steps(const std::vector<typed_config>& steps, const core::CustomMiddlewareFactory& types, endpoint_shape& input,
                        endpoint_shape& output, bool has_handler, findings& to);

// Warns of a step such as `dlq` below one that retries. `steps` are those of an output, in the order in which a message passes them.
void warn_of_dlq_below_retry(const std::vector<typed_config>& steps, const core::CustomMiddlewareFactory& types, findings& to);

}  // namespace mqb::config
