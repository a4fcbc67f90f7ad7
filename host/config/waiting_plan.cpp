#include "host/config/waiting_plan.hpp"

#include "core/route/chain/stamp_roles.hpp"
#include "core/route/path/waiting_place.hpp"
#include "core/schema/component_description.hpp"
#include "host/config/shared_positions.hpp"

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>
#include <boost/json/serialize.hpp>

#include <algorithm>
#include <filesystem>

namespace mqb::config {

namespace {

using backoff_obstacles = std::vector<long_backoff_plan::obstacle>;

constexpr const char* state_server_remedy = R"(name a server with "state: {url: …}")";

// The loss of the directory then makes the input read the waiting messages again. A program that may or may not save a position there
// does not count.
bool keeps_position_in_state_directory(const planned_route& route, const known_types& types) {
    const core::endpoint_definition& input = route.definition.input;
    if (!input.nested.empty() || route.removes_messages) return false;
    if (std::ranges::any_of(route.positions, [](const reader_position& reader) { return is_local(reader) && !reader.name.empty(); }))
        return true;
    return std::ranges::contains(route.inventory, state_kind::position, &state_item::kind) &&
           !core::description_of(types.endpoints.find(input.type)).traits.uses_state_directory;
}

bool is_state_directory_permanent(const route_shape& written, const settings& given) {
    if (given.is_state_dir_permanent) return *given.is_state_dir_permanent;
    if (!written.replicas.permanent_paths || given.state_dir.empty()) return false;
    const std::string directory = std::filesystem::path{given.state_dir + '/'}.lexically_normal().string();
    return std::ranges::any_of(*written.replicas.permanent_paths, [&](const std::string& prefix) { return directory.starts_with(prefix); });
}

// What keeps a message in its step, so that later ones wait too.
backoff_obstacles obstacles_to_leaving(const planned_route& route, const route_shape& written, const core::route_definition& effective,
                                       const known_types& types) {
    if (effective.requires_exactly_once || core::uses_stamps(route.definition, types.endpoints, types.middlewares))
        return {{"the route is exactly once"}};
    if (route.has_mirror_output) return {{"a mirror applies changes in the order of their source"}};
    if (std::ranges::contains(effective.output.middlewares, "handler", &core::middleware_definition::path))
        return {{"the route has a handler"}};
    if (effective.order_by && !effective.order_by_is_lane) return {};
    const char* const reason = "the route is ordered without a key";
    if (effective.order_by) return {{reason, R"(set "order_by" to a key of the message, such as "${payload:customer}")"}};
    if (written.definition.keep_order) return {{reason, R"(add "order_by: KEY")"}};
    const bool declines_order = written.options.has_ordered;
    if (effective.keep_order || effective.steps_keep_order || (route.has->is_ordered && !declines_order))
        return {{reason, R"(add "order_by: KEY", or "ordered: false")"}};
    return {};
}

// What keeps a message unacknowledged.
backoff_obstacles obstacles_to_storing(const planned_route& route, const route_shape& written, const core::route_definition& effective,
                                       const settings& given, const known_types& types) {
    if (written.is_copy || effective.drain) return {{"the route drains its input"}};
    if (route.replies || written.is_publisher) return {{"the route owes its senders a reply"}};
    backoff_obstacles obstacles;
    if (effective.on_error != core::error_policy::dead_letter)
        obstacles.push_back({"a stored message could not be returned to its source", R"(set "on_error: dead_letter")"});
    if (given.state.value) return obstacles;
    if (route.is_exclusive)
        obstacles.push_back({"the host that takes the route over would not find the message", state_server_remedy});
    else if (written.is_replicated() && effective.order_by)
        obstacles.push_back({"the replicas that share the source would not see which keys wait", state_server_remedy});
    else if (!is_state_directory_permanent(written, given) && !keeps_position_in_state_directory(route, types))
        obstacles.push_back(
            {"the state directory is not known to last",
             std::string{R"(if it does, add "permanent_state_dir: true" at the top level; otherwise )"} + state_server_remedy});
    return obstacles;
}

void limit_order(guarantee& has, const core::route_definition& effective) {
    if (effective.order_by) {
        has.is_by_key = true;
    } else if (has.is_ordered) {
        has.is_ordered = false;
        has.disorder = "later messages pass one that waits in a retry step";
    }
}

}  // namespace

void plan_waiting(planned_route& route, const route_shape& written, const settings& given, const known_types& types) {
    route.order_by = written.options.limits.order_by;
    if (!route.has) return;
    core::route_definition effective = core::effective_definition(route.definition, types.endpoints, types.middlewares);
    backoff_obstacles obstacles = obstacles_to_leaving(route, written, effective, types);
    effective.waits_in = core::waiting_place::step;
    if (obstacles.empty()) {
        obstacles = obstacles_to_storing(route, written, effective, given, types);
        effective.waits_in = obstacles.empty() ? core::waiting_place::store : core::waiting_place::memory;
    }
    route.definition.waits_in = effective.waits_in;

    const core::waiting_place place = core::waiting_place_of(effective, types.middlewares);
    if (place != core::waiting_place::step) limit_order(*route.has, effective);
    if (const core::middleware_definition* const step = core::first_long_retry(effective, types.middlewares))
        route.long_backoff = {step->path, place, std::move(obstacles)};
}

std::vector<std::string> backoff_lines(const long_backoff_plan& plan) {
    const char* effect = "waits in place, and holds up later messages";
    if (plan.place == core::waiting_place::memory) effect = "waits in place, unacknowledged, while other messages continue";
    if (plan.place == core::waiting_place::store) effect = "leaves the route, and waits in the store";
    std::vector<std::string> lines{"a message with a long backoff at " + plan.step + ' ' + effect};
    for (const long_backoff_plan::obstacle& obstacle : plan.obstacles)
        lines.push_back("it cannot leave, because " + obstacle.reason + (obstacle.remedy.empty() ? "" : "; " + obstacle.remedy));
    return lines;
}

std::string backoff_json(const long_backoff_plan& plan) {
    const char* place = "step";
    if (plan.place == core::waiting_place::memory) place = "memory";
    if (plan.place == core::waiting_place::store) place = "store";
    boost::json::array obstacles;
    for (const long_backoff_plan::obstacle& obstacle : plan.obstacles) {
        const boost::json::value remedy = obstacle.remedy.empty() ? boost::json::value() : boost::json::value(obstacle.remedy);
        obstacles.push_back(boost::json::object{{"reason", obstacle.reason}, {"remedy", remedy}});
    }
    return boost::json::serialize(boost::json::object{{"step", plan.step}, {"waits_in", place}, {"obstacles", std::move(obstacles)}});
}

}  // namespace mqb::config
