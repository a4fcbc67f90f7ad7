// The common names that every schema gets from the names of its own options (docs/extend/plugin-surface.md).
#pragma once

#include "host/config/surface/surface.hpp"

namespace mqb::config {

// Leaves out a name that the schema or `names` has already, and an option that `names` covers.
void add_vocabulary(const schema& options, std::vector<common_name>& names);

// For a rule with `local_state: true`, whose text states the kind of the state.
void add_local_state_keys(warning_rule& rule) noexcept;

// Whether an option exists only so that mq-bridge's files load.
[[nodiscard]] bool is_without_effect(const schema& option) noexcept;

// The names to suggest on this side: common names in place of those that they replace, the component's common options first.
[[nodiscard]] std::vector<std::string> preferred_names(const schema& options, std::uint32_t side);

}  // namespace mqb::config
