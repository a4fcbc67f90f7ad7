// Finds which routes of a host feed each other, for the diagram of the live page.
#pragma once

#include "host/server/supervisor/supervisor.hpp"

#include <boost/json/object.hpp>

namespace mqb::host::admin {

// {ROUTE: [the routes that read what it writes]}
[[nodiscard]] boost::json::object route_links(const supervisor& routes);

}  // namespace mqb::host::admin
