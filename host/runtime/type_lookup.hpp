// type_lookup: opens what the names in route files need, ours and those of plugins.
#pragma once

#include "host/config/known_types.hpp"
#include "host/loading/catalogue.hpp"

#include <array>
#include <string>
#include <vector>

namespace mqb::host {

// What the command line says about plugins.
struct plugin_options {
    std::vector<std::string> dirs;
    std::vector<std::string> files;
};

[[nodiscard]] loading::search_options search_options_of(const plugin_options& options);
// The versions in `loaded` stand in for their files.
[[nodiscard]] loading::plugin_catalogue open_catalogue(const plugin_options& options, std::vector<loading::plugin_version> loaded = {});
// The endpoints that need no plugin.
void add_built_in(config::known_types& to);
// The built-in steps and endpoints that look_up adds only if no plugin has their name.
inline constexpr std::array replaceable_steps{"log", "metric", "types"};
inline constexpr std::array replaceable_endpoints{"fanin"};
// Looks every name up; what is missing or broken is noted there.
void look_up(const config::type_names& names, loading::plugin_catalogue& in, config::known_types& to);
// Names that two plugin files offer, or a file and the host, as one line each.
[[nodiscard]] std::vector<std::string> name_clashes(const loading::plugin_catalogue& in);

}  // namespace mqb::host
