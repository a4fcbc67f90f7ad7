// settings: the keys of a route file beside its routes.
#pragma once

#include "host/config/route_file.hpp"

namespace mqb::config {

// True for the retired ones too.
[[nodiscard]] bool is_setting(std::string_view key);
[[nodiscard]] bool is_retired_setting(std::string_view key);
[[nodiscard]] std::vector<std::string> setting_names();
// `endpoints`, `env_vars` and `shutdown_timeout` are read by whoever reads the routes.
void read_setting(const entry& from, const std::string& path, settings& into, findings& to);

}  // namespace mqb::config
