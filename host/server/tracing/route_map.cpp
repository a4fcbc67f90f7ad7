#include "host/server/tracing/route_map.hpp"

#include "core/schema/component_description.hpp"
#include "core/schema/component_traits.hpp"
#include "core/text/lenient_json.hpp"
#include "host/config/scalar.hpp"

#include <mqb/base/url.hpp>

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace mqb::host {

namespace {

using event_kind = core::point_event_kind;

// Joins the scopes and names that the schema marks. Like the search for cycles, it takes the route's name for a missing one.
std::string written_address(const core::component_description& endpoint, const boost::json::value& options, const std::string& route) {
    namespace lenient = core::lenient;
    if (!lenient::member(endpoint.schema, "properties").is_object()) return {};
    std::vector<std::string> parts;
    bool takes_name = false;
    for (const auto& property : endpoint.options()) {
        const std::string role = lenient::text(property.value(), "x-mqb-address");
        const std::string value = lenient::text(options, property.key());
        const bool is_name = role.starts_with("name") || lenient::member(property.value(), "x-mqb-separators").is_string();
        takes_name = takes_name || is_name;
        if (value.empty()) continue;
        if (role == "scope") parts.insert(parts.begin(), value);
        if (is_name || role == "path") parts.push_back(value);
    }
    if (parts.empty()) parts.push_back(takes_name ? route : lenient::text(options, "url"));
    for (std::string& part : parts)
        if (base::has_scheme(part)) part = base::without_user_info(part.substr(0, part.find('?')));
    return fmt::format("{}", fmt::join(parts, "/"));
}

class route_survey {
public:
    enum class use { input, output, dead_letters };

    route_survey(const core::route_definition& route, const core::route_environment& environment, core::route_points& points,
                 std::vector<traced_point>& traced)
        : route_(route.replayed_route.empty() ? route.name : route.replayed_route), environment_(environment), points_(points),
          traced_(traced) {}

    const traced_point* add_endpoint(const core::endpoint_definition& endpoint, use purpose) {
        for (const core::middleware_definition& step : endpoint.middlewares) add_step(step, purpose);
        add_nested(endpoint.nested, purpose);
        const core::point* const point = points_.find(endpoint.path, endpoint.type);
        if (point == nullptr) return nullptr;
        traced_point& traced = traced_[point->index];
        set_address(endpoint, traced);
        if (purpose == use::input || point->role != core::point_role::output) return &traced;
        traced.takes_dead_letters = purpose == use::dead_letters;
        traced.is_destination = !point->has_branches;
        traced.events = core::kinds_of(event_kind::dropped, event_kind::failed);
        if (traced.is_destination) traced.events |= core::kinds_of(event_kind::delivered);
        return &traced;
    }

private:
    void add_nested(const std::vector<core::nested_definition>& all, use purpose) {
        for (const core::nested_definition& nested : all)
            if (!nested.store) add_endpoint(nested.endpoint, purpose);
    }

    void add_step(const core::middleware_definition& step, use purpose) {
        const core::component_traits traits = core::step_traits(step, environment_.middlewares);
        if (traits.takes_failures) add_nested(step.nested, use::dead_letters);
        const core::point* const point = points_.find(step.path, step.type);
        if (point == nullptr || purpose == use::dead_letters) return;
        core::point_event_kinds& events = traced_[point->index].events;
        events = core::kinds_of(event_kind::dropped, event_kind::failed);
        const bool may_split = traits.splits || !(traits.keeps_payload || traits.filters || traits.transforms || traits.enriches);
        if (may_split && purpose == use::input) events |= core::kinds_of(event_kind::entered, event_kind::left);
    }

    void set_address(const core::endpoint_definition& endpoint, traced_point& traced) const {
        const auto factory = environment_.endpoints.find(endpoint.type);
        if (!factory) return;
        const boost::json::value options = core::lenient::parse(endpoint.config);
        traced.address = environment_.log.without_secrets(written_address(core::description_of(factory), options, route_));
        if (traced.address.find("${env:") != std::string::npos) return;  // its value may be a secret
        const auto compiled = core::templates::compile(traced.address);
        if (compiled && compiled->reads_message() && !compiled->generates()) traced.address_template = *compiled;
    }

    const std::string& route_;
    const core::route_environment& environment_;
    core::route_points& points_;
    std::vector<traced_point>& traced_;
};

}  // namespace

route_map::route_map(const core::route_definition& route, const core::route_environment& environment, core::route_points& points)
    : points_(points.all().size()) {
    for (const core::point& point : points.all()) {
        traced_point& traced = points_[point.index];
        traced.path = point.path;
        traced.name = point.name;
        traced.type = point.type;
        traced.label = fmt::format(R"("path":{},"name":{},"type":{})", config::json_string(point.path),
                                   point.name.empty() ? "null" : config::json_string(point.name), config::json_string(point.type));
        if (point.parent != nullptr) traced.parent = &points_[point.parent->index];
    }
    route_survey survey{route, environment, points, points_};
    input_ = survey.add_endpoint(route.input, route_survey::use::input);
    survey.add_endpoint(route.output, route_survey::use::output);
    if (route.dead_letters.endpoint) survey.add_endpoint(*route.dead_letters.endpoint, route_survey::use::dead_letters);
}

}  // namespace mqb::host
