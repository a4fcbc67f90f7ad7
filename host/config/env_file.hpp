// Parses variables in the syntax of systemd's EnvironmentFile=.
#pragma once

#include "host/config/environment.hpp"
#include "host/config/finding.hpp"

#include <string_view>

namespace mqb::config {

// The last assignment to a name wins. What systemd tolerates is only a warning. Diagnostics never quote a value.
[[nodiscard]] environment parse_env_file(std::string_view text, std::string_view file_name, findings& diagnostics);

// Whether `name` occurs in `text` other than as part of a longer name.
[[nodiscard]] bool mentions_variable(std::string_view text, std::string_view name);

}  // namespace mqb::config
