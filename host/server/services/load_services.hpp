// Validates the settings `admin`, `metrics_addr`, `coordinator` and `state`, and creates their services.
#pragma once

#include "host/config/route_set.hpp"
#include "host/loading/catalogue.hpp"
#include "host/server/services/service.hpp"

namespace mqb::host {

// `metrics_addr` is the command-line option, which takes precedence; empty if it was not given.
[[nodiscard]] services load_services(const config::route_set& set, const std::string& metrics_addr, loading::plugin_catalogue& plugins,
                                     config::findings& found, std::vector<std::string>& secrets);
// Null after an error.
[[nodiscard]] std::shared_ptr<state::state_server> load_state_server(const config::service_setting& given,
                                                                     loading::plugin_catalogue& plugins, config::findings& found,
                                                                     std::vector<std::string>& secrets);

}  // namespace mqb::host
