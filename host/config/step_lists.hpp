// Replaces each step `ref: NAME` with the steps that any file lists under `step_lists`.
#pragma once

#include "host/config/finding.hpp"
#include "host/config/node.hpp"

#include <string_view>
#include <vector>

namespace mqb::config {

inline constexpr std::string_view step_lists_key = "step_lists";

// Also removes the key `step_lists` from the roots.
void substitute_step_lists(const std::vector<node_ptr*>& roots, findings& to);

// The items, with the steps of an inner list, such as an alias, in its place. The substitution keeps inner lists, because a user's data can
// have the key `steps` too.
[[nodiscard]] std::vector<node_ptr> flattened_steps(const node& list);

}  // namespace mqb::config
