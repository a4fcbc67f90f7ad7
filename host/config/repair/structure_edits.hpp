// The edits that change several keys at once, where another tool has another structure. Each function appends its proposals for `way`.
#pragma once

#include "host/config/repair/tree_edits.hpp"
#include "host/config/repair/tree_paths.hpp"

namespace mqb::config::repair {

// For a group of options that stand side by side here, such as `auth: {strategy: basic, user: a}` or `cache: {ttl: 1m}`.
void flatten_options(const trail& way, const known_types& types, std::vector<tree_edit>& edits);
// For a list of cases, each with a condition and an output. A last one without a condition becomes the default.
void translate_cases(const trail& way, std::vector<tree_edit>& edits);
// For an output around others whose job a step does here, such as `fallback: [A, B]` or `retry: {output: A}`.
void unwrap_output(const trail& way, std::vector<tree_edit>& edits);
// For the rows and the name of the repeated route that `way` leads into.
void reshape_rows(const trail& way, std::vector<tree_edit>& edits);

}  // namespace mqb::config::repair
