// The edits of a key that stands on the wrong level. Each function appends its proposals for the last key of `way`.
#pragma once

#include "host/config/repair/tree_edits.hpp"
#include "host/config/repair/tree_paths.hpp"

namespace mqb::config::repair {

// Moves the key inwards or outwards, alone or with the keys after it.
void move_key(const trail& way, const known_types& types, std::vector<tree_edit>& edits);
// Moves a key above this one, which may have been read as a name, or as the wrong part of the route.
void move_outer_key(const trail& way, std::vector<tree_edit>& edits);
// Removes the key, and appends `step` to the steps of its map or of one around it.
void make_step(const trail& way, const entry& step, std::vector<tree_edit>& edits);

}  // namespace mqb::config::repair
