// What identifies a step between runs, so that editing the other steps leaves it its directory (docs/operate/state.md#the-state-of-steps).
#pragma once

#include "core/route.hpp"

#include <string>
#include <string_view>
#include <vector>

namespace mqb::core {

inline constexpr std::string_view step_directory_prefix = "steps.";

struct identified_step {
    const middleware_definition* step = nullptr;
    // Its name, or else TYPE-N, where N counts the unnamed steps of that type. A step that is given this text as its name keeps it.
    std::string identity;
};

// All steps that are written in the route, also in nested endpoints, in the order in which a message passes them.
[[nodiscard]] std::vector<identified_step> identified_steps(const route_definition& route);

// The name of the directory of the step or endpoint at `path`. For a step, and for what is inside it, the name begins with the prefix.
[[nodiscard]] std::string directory_name(const route_definition& route, const std::string& path);

}  // namespace mqb::core
