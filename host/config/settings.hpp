// settings: the keys of a route file beside its routes.
#pragma once

#include "host/config/route_file.hpp"

namespace mqb::config {

// True for keys that are never the name of a route in the bare form of a file.
[[nodiscard]] bool is_setting(std::string_view key);
// The exceptions, which earlier releases allowed as names: with an input, they are routes.
[[nodiscard]] bool may_name_route(std::string_view key);
[[nodiscard]] std::vector<std::string> setting_names();
// Those that load with a warning.
[[nodiscard]] std::vector<std::string> ignored_setting_names();
// `endpoints`, `env_vars` and `shutdown_timeout_ms` are read by whoever reads the routes.
void read_setting(const entry& from, const std::string& path, settings& into, findings& to);
// Reports an error and returns true if edition 2 does not accept the setting.
[[nodiscard]] bool refuse_setting_of_edition_1(const entry& from, const std::string& path, findings& to);

}  // namespace mqb::config
