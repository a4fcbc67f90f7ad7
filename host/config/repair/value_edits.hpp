// The edits of a value that has the wrong kind or notation. Each function appends its proposals for the last member of `way`.
#pragma once

#include "host/config/repair/tree_edits.hpp"
#include "host/config/repair/tree_paths.hpp"

#include <optional>

namespace mqb::config::repair {

// The value itself, and then what another tool's form of it can mean. `unit` belongs behind a number, if it is not empty.
[[nodiscard]] std::vector<node_ptr> value_forms(const node_ptr& value, const std::string& unit);

// What the key and its value stand for together, as `verify: false` does for `accept_invalid_certs: true`.
[[nodiscard]] std::optional<entry> equivalent_entry(const entry& theirs);
// Whether the key and its value ask for what happens here anyway.
[[nodiscard]] bool is_implied(const entry& one);

// Turns a list, a map or a scalar into one of the others.
void reshape_value(const trail& way, const known_types& types, std::vector<tree_edit>& edits);
// For a file that is a list.
void reshape_root(const node_ptr& root, std::vector<tree_edit>& edits);
// For an expression that YAML has read as the map with this key.
void quote_map(const trail& way, const known_types& types, std::vector<tree_edit>& edits);
// For a template or assignments in an expression, and for another tool's notation of a field, a size, a duration, a URL or a choice.
void rewrite_text(const trail& way, const finding& error, const known_types& types, std::vector<tree_edit>& edits);

}  // namespace mqb::config::repair
