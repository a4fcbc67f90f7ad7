#include "host/server/supervisor/run_factory.hpp"

#include "host/runtime/process_limits.hpp"
#include "host/server/isolation/isolated_run.hpp"
#include "host/server/plans/memory_budget.hpp"
#include "host/server/routes/shared_files.hpp"
#include "host/server/tracing/route_tracing.hpp"

#include <algorithm>

namespace mqb::host {

run_factory::run_factory(boost::asio::io_context& control, const host_state* kept, core::logger& log)
    : control_(control), kept_(kept), log_(log), pool_(own_process_limits().pool_threads()) {
    if (kept != nullptr) routes_with_waiting_ = kept->routes_with_waiting;
}

void run_factory::begin_group(std::span<watched_route* const> routes) {
    if (std::ranges::none_of(routes, [](const watched_route* route) { return route->plan.is_drained_at_stop; })) return;
    const auto starts_now = [](const watched_route* route) { return route->plan.broken.empty() && !route->leases; };
    unconnected_routes_ = std::make_shared<std::atomic<std::size_t>>(static_cast<std::size_t>(std::ranges::count_if(routes, starts_now)));
}

void run_factory::create(watched_route& route, std::shared_ptr<const lease_term> term, stop_hooks hooks) {
    const core::route_definition& definition = route.plan.definition;
    const std::optional<config::long_backoff_plan>& backoff = route.plan.long_backoff;
    route.plan.definition.has_stored_messages = routes_with_waiting_.contains(route.name());
    if (backoff && backoff->place == core::waiting_place::store) routes_with_waiting_.insert(route.name());
    const bool is_unfenced = !term && !route.replay;
    if (is_unfenced && kept_ != nullptr && kept_->server)
        kept_->server->adopt_fence({route.name(), 0});  // it may have been exclusive before a reload
    route.monitor = std::make_shared<route_monitor>(route.probes, std::move(term), std::move(hooks));
    route.monitor->observe_points(definition);
    route.monitor->set_byte_share(definition.byte_share);
    route.run.buffer_budget = in_flight_limit(definition);
    if (auto points = route.monitor->points()->summaries(); !are_same_points(points, route.earlier.points))
        route.earlier.points = std::move(points);

    const core::CustomEndpointFactory& endpoints = route.replay ? route.replay->endpoints : route.types->endpoints;
    core::route_environment environment{endpoints, route.types->middlewares, log_, pool_.executor()};
    environment.unconnected_routes = unconnected_routes_;
    environment.observer = route.monitor;
    if (kept_ != nullptr) {
        kept_->warn_of_volatile_letters(definition, log_);
        environment.dead_letters = kept_->letters_for(definition);
        kept_->letters->set_order_by(route.name(), route.plan.order_by);
        environment.waiting = kept_->letters.get();
        environment.directory_of = kept_->instance_directories(definition, log_);
    }
    const std::optional<replay_order> order = route.replay ? route.replay->order : std::nullopt;
    if (kept_ != nullptr && (route.plan.isolated || order)) {
        const config::planned_route& plan = order ? route.replay->original->plan : route.plan;
        route.run.handle = std::make_unique<isolated_run>(control_, plan, order, kept_->directory.path(), route.monitor, log_);
    } else {
        route.run.handle = std::make_unique<local_run>(with_tracing(definition, environment, *route.monitor, kept_),
                                                       with_shared_files(environment, definition, route.plan.shared_files, kept_));
    }
    if (route.starts_paused) route.run.handle->pause();
}

}  // namespace mqb::host
