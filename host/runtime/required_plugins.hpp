// Checks the setting `required_plugins` of route files against the plugins that the routes would get.
#pragma once

#include "host/config/route_set.hpp"
#include "host/loading/catalogue.hpp"

namespace mqb::host {

// Loads no plugin. After false, the caller must not load any either.
[[nodiscard]] bool check_required_plugins(const config::route_set& set, loading::plugin_catalogue& catalogue, config::findings& found);

}  // namespace mqb::host
