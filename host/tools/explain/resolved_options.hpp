// Everything that decides how loaded routes behave, in a form that does not depend on the layout of their files.
#pragma once

#include "host/server/plans/loaded_routes.hpp"

#include <boost/json/value.hpp>

namespace mqb::host {

// Contains secrets. docs/details/command-line.md describes the members.
[[nodiscard]] boost::json::value resolved_options(const loaded_routes& loaded);

}  // namespace mqb::host
