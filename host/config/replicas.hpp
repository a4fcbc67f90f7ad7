// The setting `replicas`, and the state that it rules out. Plugins check their identities with rules that read `route.replicated`.
#pragma once

#include "host/config/plan.hpp"

namespace mqb::config {

// Validates the setting, and copies it to every route.
void declare_replicas(route_set& set, findings& found);

// The state of `route` has been placed. `forwarders` includes those of this route.
void check_replicas(const planned_route& route, const route_shape& written, const std::vector<route_shape>& forwarders,
                    const known_types& types, findings& found);

void warn_of_local_dead_letters(const route_set& set, findings& found);

}  // namespace mqb::config
