// Reports the settings of an existing collection by which the server removes documents that nobody has read.
#pragma once

#include "client.hpp"
#include "config.hpp"

namespace mqb::mongodb {

// It leaves out a limit that `settings` ask for, and one that the user may not list.
void report_collection_limits(sdk::host_ref host, const client& server, const config& settings, const std::string& collection);

}  // namespace mqb::mongodb
