// Serves `mqbridge checkpoint` for the positions of a file input.
#pragma once

#include <mqb/sdk/checkpoint_control.hpp>

#include "input/input_plan.hpp"

namespace mqb::file {

// A change takes the lock of the group, so it fails while any process reads with that group. Throws sdk::failure.
sdk::checkpoint_reports handle_position_request(sdk::host_ref host, const input_plan& plan, const sdk::checkpoint_request& request);

}  // namespace mqb::file
