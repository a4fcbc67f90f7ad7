// Names the local files and directories that endpoints open, and may lock.
#pragma once

#include "core/route.hpp"
#include "host/config/known_types.hpp"

#include <optional>
#include <string>
#include <vector>

namespace mqb::host {

// The endpoint's type and absolute path, as in "file /data/orders". None unless its option `path` is the path of its URI.
[[nodiscard]] std::optional<std::string> local_file_of(const core::endpoint_definition& endpoint, const config::known_types& types);

// Calls `visit` for an endpoint and then for each endpoint inside it or its middlewares.
template <class Endpoint>
void visit_endpoints(Endpoint& endpoint, const auto& visit) {
    visit(endpoint);
    for (auto& child : endpoint.nested)
        if (!child.store) visit_endpoints(child.endpoint, visit);
    for (auto& middleware : endpoint.middlewares)
        for (auto& child : middleware.nested)
            if (!child.store) visit_endpoints(child.endpoint, visit);
}

[[nodiscard]] std::vector<std::string> local_files_of(const core::route_definition& route, const config::known_types& types);

}  // namespace mqb::host
