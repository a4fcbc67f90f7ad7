// Gives the errors of route files their fixes, by checking edited versions with the plugins of the failed load.
#pragma once

#include "host/server/plans/loaded_routes.hpp"

namespace mqb::host {

// Adds the types that the set names to `types`, those of endpoints inside endpoints included.
void look_up_types(const config::route_set& set, const stand_ins& instead, loading::plugin_catalogue& catalogue,
                   config::known_types& types);

// Reads the files again, and so leaves the errors of a pipe or of a generated text as they are.
void add_error_fixes(const std::vector<std::string>& names, const load_options& options, const stand_ins& instead,
                     const config::environment& variables, loading::plugin_catalogue& catalogue, loaded_routes& loaded);

}  // namespace mqb::host
