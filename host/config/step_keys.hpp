// Reads and checks the keys that stand beside a step's type: `name`, `when` and `on_error`.
#pragma once

#include "core/route.hpp"
#include "host/config/endpoint_shape.hpp"

#include <map>

namespace mqb::config {

// In a step with only one key, that key is the type: a plugin may have one of these names.
[[nodiscard]] constexpr bool is_step_key(std::string_view key) noexcept { return key == "name" || key == "when" || key == "on_error"; }

// The entry of a list item that names the step's type. Null if an error was reported.
[[nodiscard]] const entry* type_of_step(const node& item, const std::string& path, findings& to);

// Keeps only those that are valid and not at their default.
[[nodiscard]] written_step_keys read_step_keys(const node& item, const std::string& path, findings& to);

// Copies the keys and the step's line. `names` has the path of each named step of the route so far.
void plan_step_keys(const typed_config& step, core::middleware_definition& planned, std::map<std::string, std::string>& names,
                    findings& to);

// Reports the keys that this step cannot take. Its configuration is valid.
void refuse_step_keys(const typed_config& step, const core::middleware_definition& planned, const core::CustomMiddlewareFactory& types,
                      core::side which, core::promises inner, bool is_nested, findings& to);

}  // namespace mqb::config
