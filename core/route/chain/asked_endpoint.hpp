// Shows a step how an endpoint that it asks is defined, and what its plugin declares about requests.
#pragma once

#include "core/route.hpp"

#include <boost/json/value.hpp>

namespace mqb::core {

struct component_description;

// The references outlive the step.
struct asked_endpoint {
    const endpoint_definition* definition;  // null if there is none
    const CustomEndpointFactory& endpoints;
    const CustomMiddlewareFactory& steps;
};

// Implemented by the nested_endpoints of a route.
class asked_endpoints {
public:
    virtual ~asked_endpoints() = default;
    // `where` is one of nested_endpoints::all().
    [[nodiscard]] virtual asked_endpoint asked_at(std::string_view where) const = 0;
};

// The key `request` of the surface; null if there is none.
[[nodiscard]] const boost::json::value& declared_request(const component_description& description);

}  // namespace mqb::core
