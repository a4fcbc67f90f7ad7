// Names the in-process `memory` channel for whose reader a route waits. Private.
#pragma once

#include "core/route.hpp"

#include <string>

namespace mqb::embedding {

// Empty unless the output itself is a channel, and its sends wait for the reader. A branch does not get every message.
[[nodiscard]] std::string awaited_channel_of(const core::endpoint_definition& output);

}  // namespace mqb::embedding
