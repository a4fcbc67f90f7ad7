// Replaces each step `ref: NAME` with the steps that any file lists under `step_lists`.
#pragma once

#include "host/config/finding.hpp"
#include "host/config/node.hpp"

#include <string_view>
#include <vector>

namespace mqb::config {

inline constexpr std::string_view step_lists_key = "step_lists";

// Also removes the key `step_lists` from the roots, and puts the steps of a list inside a list of steps, such as an alias, in its place.
void substitute_step_lists(const std::vector<node_ptr*>& roots, findings& to);

}  // namespace mqb::config
