#include "core/points/route_points.hpp"

#include "core/route.hpp"
#include "core/step_builder.hpp"

#include <algorithm>
#include <stdexcept>

namespace mqb::core {

route_points::route_points(const route_definition& route) {
    add_chain(route.input, point_role::input, nullptr);
    add_chain(route.output, point_role::output, nullptr);
    if (route.dead_letters.endpoint) add_chain(*route.dead_letters.endpoint, point_role::output, nullptr);
}

void route_points::add_chain(const endpoint_definition& endpoint, point_role role, const point* parent) {
    if (role == point_role::output) add_steps(endpoint, parent);
    point& added = points_.emplace_back(point_place{endpoint.path, {}, endpoint.type, role, points_.size(), parent}, listeners_);
    const point_role nested_role = endpoint.type == "reader" ? point_role::input : role;
    for (const nested_definition& nested : endpoint.nested) {
        if (nested.store) continue;
        added.has_branches = nested_role == role;
        add_chain(nested.endpoint, nested_role, &added);
    }
    if (role == point_role::input) add_steps(endpoint, parent);
}

void route_points::add_steps(const endpoint_definition& endpoint, const point* parent) {
    for (auto step = endpoint.middlewares.rbegin(); step != endpoint.middlewares.rend(); ++step) {
        if (&parts_of_step(*step, endpoint.middlewares).back() != &*step) continue;
        point_place place{step->path, step->name, step->type, point_role::step, points_.size(), parent};
        const point& added = points_.emplace_back(std::move(place), listeners_);
        for (const nested_definition& nested : step->nested)
            if (!nested.store) add_chain(nested.endpoint, point_role::output, &added);
    }
}

std::size_t route_points::add_listener(std::shared_ptr<point_listener> listener, point_event_kinds kinds) {
    const std::size_t number = listeners_.size();
    if (number == point::max_listeners) throw std::length_error("a route has too many point listeners");
    listeners_.push_back(std::move(listener));
    for (point& one : points_) one.subscribe(number, kinds);
    return number;
}

point* route_points::find(std::string_view path_or_name) noexcept {
    if (path_or_name.empty()) return nullptr;
    auto found = std::ranges::find(points_, path_or_name, &point::path);
    if (found == points_.end()) found = std::ranges::find(points_, path_or_name, &point::name);
    return found == points_.end() ? nullptr : &*found;
}

point* route_points::find(std::string_view path, std::string_view type) noexcept {
    const auto found = std::ranges::find_if(points_, [&](const point& one) { return one.path == path && one.type == type; });
    return found == points_.end() ? nullptr : &*found;
}

std::vector<point_summary> route_points::summaries() const {
    std::vector<point_summary> all;
    all.reserve(points_.size());
    for (const point& one : points_) all.push_back({one.path, one.name, one.type, one.counts()});
    return all;
}

}  // namespace mqb::core
