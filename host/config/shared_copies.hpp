// Finds the routes and branches that fill one table from one source, where each would delete the rows that the other keeps.
#pragma once

#include "host/config/plan.hpp"

namespace mqb::config {

// The server and the database of an endpoint, without credentials and URL parameters.
[[nodiscard]] std::string database_of(const core::endpoint_definition& endpoint);

class shared_copy_guard {
public:
    // The routes outlive it.
    explicit shared_copy_guard(std::vector<planned_route>& routes);

    // Runs after plan_change_flow. Behind a capture, such a filter is an error. Elsewhere, the update that it would turn into a delete fails.
    void guard(planned_route& route, const route_shape& shape, findings& found) const;

private:
    std::map<std::string, std::vector<planned_route*>> routes_by_copy_;
};

}  // namespace mqb::config
