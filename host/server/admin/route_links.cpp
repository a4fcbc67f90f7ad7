#include "host/server/admin/route_links.hpp"

#include "host/config/cycles.hpp"

#include <boost/json/array.hpp>

namespace mqb::host::admin {

namespace {

class address_collector {
public:
    // Includes nested endpoints, except stores and those that a middleware only queries.
    void add(const deployed_route& route, const core::endpoint_definition& endpoint, core::side direction) {
        add_own_address(route, endpoint, direction);
        add_nested(route, endpoint.nested, endpoint.type == "reader" ? core::consumer_side : direction);
        for (const core::middleware_definition& middleware : endpoint.middlewares) {
            const auto factory = route.types->middlewares.find(middleware.type);
            if (factory && !factory->asks()) add_nested(route, middleware.nested, core::publisher_side);
        }
    }

    [[nodiscard]] const std::vector<config::endpoint_address>& addresses() const { return addresses_; }

private:
    void add_nested(const deployed_route& route, const std::vector<core::nested_definition>& children, core::side direction) {
        for (const core::nested_definition& child : children)
            if (!child.store) add(route, child.endpoint, direction);
    }

    void add_own_address(const deployed_route& route, const core::endpoint_definition& endpoint, core::side direction) {
        const auto factory = route.types->endpoints.find(endpoint.type);
        if (!factory) return;
        const auto schema = config::read_schema(factory->schema());  // the addresses of one type must share this object
        if (!schema) return;
        auto address = config::address_of(**schema, endpoint.config, route.name());
        if (!address) return;
        address->which = direction;
        addresses_.push_back(std::move(*address));
    }

    std::vector<config::endpoint_address> addresses_;
};

}  // namespace

boost::json::object route_links(const supervisor& routes) {
    address_collector collector;
    for (const deployed_route* route : routes.deployed()) {
        if (!route->plan.broken.empty()) continue;
        const core::route_definition& definition = route->plan.definition;
        collector.add(*route, definition.input, core::consumer_side);
        collector.add(*route, definition.output, core::publisher_side);
        if (definition.dead_letters.endpoint) collector.add(*route, *definition.dead_letters.endpoint, core::publisher_side);
    }
    boost::json::object links;
    for (const auto& [writer, readers] : config::fed_routes(collector.addresses())) {
        boost::json::array& names = links[writer].emplace_array();
        for (const std::string& reader : readers) names.emplace_back(reader);
    }
    return links;
}

}  // namespace mqb::host::admin
