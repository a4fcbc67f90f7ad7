// The edits that turn a file of edition 1 into edition 2, in the order in which they are applied. Each throws refusal if it is impossible.
#pragma once

#include "host/server/plans/loaded_routes.hpp"
#include "host/tools/upgrade/path_changes.hpp"
#include "host/tools/upgrade/route_draft.hpp"

namespace mqb::host::upgrade {

struct edit_context {
    route_draft& draft;
    path_changes& changes;
    std::vector<std::string>& remarks;  // for standard error
};

// Turns `middlewares` into `steps`, and removes the steps without effect.
void upgrade_step_lists(const edit_context& context, const config::known_types& types);

// Renames the options of this file's components and pins their former defaults.
void upgrade_components(const edit_context& context, const std::vector<config::component_upgrade>& components);

// The keys beside the endpoints.
void upgrade_route(const edit_context& context, element& route, const config::planned_route& plan, bool is_unordered);

// The settings, the layout and the key `edition`.
void upgrade_top_level(const edit_context& context);

// `route_paths` is by the names of the routes. Returns whether a path has changed.
bool upgrade_test_paths(element& tests, const std::map<std::string, std::string>& route_paths, const path_changes& changes);

// Shared by the edits.
void respell(const edit_context& context, const config::respelled_option& option);
void explain_pin(const edit_context& context, const element& owner, element& pin, const std::string& effect);
// For the keys that `map` has, and for those that an override may give it.
void respell_route_option(const edit_context& context, element* map, const std::string& path, const config::schema& schema,
                          const config::property& option);

}  // namespace mqb::host::upgrade
