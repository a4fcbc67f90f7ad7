#include "host/tools/test/clock_inputs.hpp"

#include "core/schema/component_description.hpp"
#include "host/tools/test/mocks.hpp"

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

namespace mqb::host {

config::known_types find_clock_inputs(const std::vector<config::planned_route>& routes, const config::known_types& mocked,
                                      const plugin_options& plugins) {
    loading::plugin_catalogue catalogue = open_catalogue(plugins);
    config::known_types found;
    for (const config::planned_route& route : routes) {
        if (!route.broken.empty()) continue;
        core::route_definition definition = route.definition;
        each_mock(definition, mocked, [&](const core::endpoint_definition& endpoint, mock_role role) {
            if (role != mock_role::input) return;
            const auto factory = catalogue.find_endpoint(endpoint.type);
            if (factory && core::description_of(*factory).is_clock_driven) found.endpoints.add(endpoint.type, *factory);
        });
    }
    return found;
}

void remove_checkpoint_store(core::endpoint_definition& input) {
    boost::json::value options = boost::json::parse(input.config);
    options.as_object().erase("checkpoint_store");
    input.config = boost::json::serialize(options);
    input.nested.clear();
}

}  // namespace mqb::host
