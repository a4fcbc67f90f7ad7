// The edits of a key that is spelled wrongly, or as another tool has it. Each function appends its proposals for the last key of `way`.
#pragma once

#include "host/config/repair/tree_edits.hpp"
#include "host/config/repair/tree_paths.hpp"

namespace mqb::config::repair {

void rename_key(const trail& way, const finding& error, const known_types& types, std::vector<tree_edit>& edits);
// For a map of options whose job a step does here, such as `batching: {count: 100, period: 1s}`.
void translate_to_step(const trail& way, std::vector<tree_edit>& edits);
// For a map such as `{type: NAME, OPTION: …}`.
void unwrap_type(const trail& way, const known_types& types, std::vector<tree_edit>& edits);
// For a property of the client library, such as `linger.ms`, or a map of them.
void move_to_properties(const trail& way, const known_types& types, std::vector<tree_edit>& edits);
// For a key whose value asks for what happens anyway, such as `enabled: true`.
void remove_implied_key(const trail& way, std::vector<tree_edit>& edits);
void remove_key(const trail& way, std::vector<tree_edit>& edits);

}  // namespace mqb::config::repair
