// The points of one run of a route.
#pragma once

#include "core/points/point.hpp"

#include <deque>

namespace mqb::core {

struct endpoint_definition;
struct route_definition;

// Threads: any, except for add_listener.
class route_points {
public:
    explicit route_points(const route_definition& route);
    route_points(const route_points&) = delete;
    route_points& operator=(const route_points&) = delete;

    // Before the route starts. The listener gets `kinds` at every point. Returns its number for point::subscribe.
    std::size_t add_listener(std::shared_ptr<point_listener> listener, point_event_kinds kinds = 0);

    // In the order in which a message passes them. Nested points follow their parent, and the destination of dead letters is last.
    [[nodiscard]] std::deque<point>& all() noexcept { return points_; }
    // Null if there is none.
    [[nodiscard]] point* find(std::string_view path_or_name) noexcept;
    [[nodiscard]] point* find(std::string_view path, std::string_view type) noexcept;
    [[nodiscard]] std::vector<point_summary> summaries() const;

private:
    void add_chain(const endpoint_definition& endpoint, point_role role, const point* parent);
    void add_steps(const endpoint_definition& endpoint, const point* parent);

    point::listener_list listeners_;
    std::deque<point> points_;
};

}  // namespace mqb::core
