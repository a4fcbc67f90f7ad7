// Shows, sets and resets the checkpoints of one input endpoint.
#pragma once

#include "host/tools/state/idle_route.hpp"

namespace mqb::host {

// Returns the checkpoints as they are after the request, without those of nested endpoints. Throws checkpoint_error.
checkpoint_reports perform_checkpoint_request(idle_route& route, const core::CustomEndpointFactory& types,
                                              const core::endpoint_definition& input, const checkpoint_request& request);

}  // namespace mqb::host
