// Serves `mqbridge checkpoint` for the byte positions of a file input.
#pragma once

#include <mqb/sdk/checkpoint_control.hpp>

#include "config.hpp"

namespace mqb::file {

// A change takes the lock of the group, so it fails while any process reads with that group. Throws sdk::failure.
sdk::checkpoint_reports handle_position_request(const config& settings, const sdk::checkpoint_request& request);

}  // namespace mqb::file
