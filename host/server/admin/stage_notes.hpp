// What the diagram of the live page adds to a stage: its table or stream, and the fields that it drops.
#pragma once

#include "core/route.hpp"
#include "host/runtime/scrubber.hpp"

#include <map>
#include <string>
#include <vector>

namespace mqb::host::admin {

using stage_notes = std::map<std::string, std::vector<std::string>>;  // by the path of the stage

[[nodiscard]] stage_notes notes_of_stages(const core::route_definition& route, const core::CustomMiddlewareFactory& types,
                                          const scrubber& clean);

}  // namespace mqb::host::admin
