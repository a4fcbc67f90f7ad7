// A second instance of a route's input, which reports the lag while the route waits for its output. It is never asked for a message,
// and its failures do not reach the route. It is closed before the real input connects.
#pragma once

#include "core/reconnect/reconnecting_consumer.hpp"
#include "core/route.hpp"
#include "core/schema/component_description.hpp"
#include "core/text/lenient_json.hpp"

#include <boost/json/serialize.hpp>

#include <algorithm>
#include <optional>

namespace mqb::core {

// Whether each option in `allowed` has one of the values listed there. An absent option is null.
inline bool has_allowed_values(const boost::json::value& options, const boost::json::object& allowed) {
    return std::ranges::all_of(allowed, [&](const boost::json::key_value_pair& option) {
        const boost::json::array* const values = option.value().if_array();
        return values != nullptr && std::find(values->begin(), values->end(), lenient::member(options, option.key())) != values->end();
    });
}

// Applies the first matching rule of `early_lag` (docs/extend/plugin-surface.md). Empty if there is none.
inline std::optional<endpoint_definition> lag_probe_of(const route_definition& route, promises of_input,
                                                       const CustomEndpointFactory& types) {
    if (route.drain || route.connect_only || route.requires_exactly_once) return std::nullopt;
    const auto factory = types.find(route.input.type);
    if (!factory || !of_input.has(promises::keeps_position) || !route.input.nested.empty()) return std::nullopt;
    boost::json::value options = lenient::parse(route.input.config);
    for (const component_description::lag_rule& rule : description_of(factory).early_lag) {
        if (!options.is_object() || !has_allowed_values(options, rule.allowed)) continue;
        for (const boost::json::key_value_pair& change : rule.changes) {
            if (change.value().is_null())
                options.get_object().erase(change.key());
            else
                options.get_object()[change.key()] = change.value();
        }
        endpoint_definition input = route.input;
        input.config = boost::json::serialize(options);
        return input;
    }
    return std::nullopt;
}

// Passes on only counts and warnings, because the probe may be the first to see a gap in the source.
class lag_probe_events : public event_relay {
public:
    explicit lag_probe_events(event_sink& target) : target_(target) {}
    virtual ~lag_probe_events() = default;

    void on_count(std::string_view name, std::int64_t delta) override { target_.on_count(name, delta); }
    void on_warning(std::string_view text) override { target_.on_warning(text); }

private:
    event_sink& target_;
};

}  // namespace mqb::core
