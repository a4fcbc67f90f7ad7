// What tracing needs to know about a route's points: their labels, their addresses, and which of their events matter.
#pragma once

#include "core/points/route_points.hpp"
#include "core/route.hpp"
#include "core/templates/text_template.hpp"

namespace mqb::host {

struct traced_point {
    std::string path;
    std::string name;
    std::string type;
    std::string label;    // these three as members of a JSON object
    std::string address;  // of an endpoint: its topic, queue, table or file, without secrets
    std::optional<core::templates::text_template> address_template;
    const traced_point* parent = nullptr;
    core::point_event_kinds events = 0;
    bool is_destination = false;
    bool takes_dead_letters = false;  // so it never decides an outcome

    [[nodiscard]] bool is_inside(const traced_point& outer) const noexcept {
        return parent != nullptr && (parent == &outer || parent->is_inside(outer));
    }
};

// Not copyable, because its points refer to each other.
class route_map {
public:
    route_map(const core::route_definition& route, const core::route_environment& environment, core::route_points& points);
    route_map(const route_map&) = delete;
    route_map& operator=(const route_map&) = delete;

    [[nodiscard]] const traced_point& at(const core::point& point) const { return points_[point.index]; }
    [[nodiscard]] const traced_point& input() const noexcept { return *input_; }

private:
    std::vector<traced_point> points_;
    const traced_point* input_ = nullptr;
};

}  // namespace mqb::host
