// Serves `mqbridge checkpoint` for a group that reads a plugin format.
#pragma once

#include <mqb/sdk/checkpoint_control.hpp>

#include "config.hpp"

namespace mqb::file::whole {

// A position is a number of records, or "end".
sdk::checkpoint_reports handle_progress_request(const config& settings, const sdk::checkpoint_request& request);

}  // namespace mqb::file::whole
