// loaded_routes: route files read, their plugins opened and everything checked.
#pragma once

#include "host/config/plan.hpp"
#include "host/runtime/type_lookup.hpp"
#include "host/server/services/service.hpp"

#include <set>
#include <string>
#include <vector>

namespace mqb::host {

struct loaded_routes {
    config::known_types types;
    std::vector<config::planned_route> routes;
    config::settings set;  // of all files, the last one wins
    config::findings found;
    std::vector<std::string> secrets;
    std::vector<std::string> warnings;  // of the search for plugins
    services helpers;
    std::map<std::string, std::string> file_of_route = {};
    plugin_options plugin_search = {};                  // with the files that the route files name
    std::vector<loading::plugin_version> plugins = {};  // as in plugin_catalogue::loaded
    std::vector<std::string> dialect_notes = {};        // one line for each file that was translated
    std::set<std::string> translated_files = {};
    std::set<std::string> unnamed_routes = {};  // whose files give them no name
};

// What a test puts in the place of the world.
struct stand_ins {
    config::environment variables;                                                            // before all others
    void (*add_types)(const config::type_names& unknown, config::known_types& to) = nullptr;  // before those of plugins
};

[[nodiscard]] loaded_routes load_routes(const std::vector<std::string>& files, plugin_options plugins, const stand_ins& instead = {});

struct load_options {
    std::string metrics_addr = {};                                // from the command line
    const config::known_types* known = nullptr;                   // factories to reuse
    config::findings earlier = {};                                // reported first; after an error, the route files are not read
    std::vector<std::pair<std::string, std::string>> texts = {};  // by file name; read in place of the files
    bool drain = false;                                           // of all routes
    std::vector<loading::plugin_version> plugins = {};            // used in place of their files
    std::string state_dir = {};                                   // --state-dir
};
[[nodiscard]] loaded_routes load_routes_with(const std::vector<std::string>& files, plugin_options plugins, const load_options& options,
                                             const stand_ins& instead = {});
// A value under a YAML anchor has one place and many paths; its warning is listed once.
[[nodiscard]] std::vector<config::finding> findings_to_print(const loaded_routes& loaded);
// Prints what was found; true if there was no error.
[[nodiscard]] bool tell_findings(const loaded_routes& loaded);

}  // namespace mqb::host
