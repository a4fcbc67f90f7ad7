// Finds the secrets that the routes of a trial take from the environment.
#pragma once

#include "host/server/plans/loaded_routes.hpp"

namespace mqb::host {

// Adds their values to the secrets of `loaded`. Mocks have no schema that marks secrets, so the variable's name decides.
void add_credential_variables(loaded_routes& loaded);

}  // namespace mqb::host
