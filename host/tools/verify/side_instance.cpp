#include "host/tools/verify/side_instance.hpp"

#include "core/text/lenient_json.hpp"
#include "host/server/exit_code.hpp"
#include "host/tools/verify/mirror_plan.hpp"

#include <cstdlib>
#include <iostream>

namespace mqb::host {

namespace {

// An instance that reads nothing needs no steps, and they may use what the running route holds.
core::route_definition without_idle_steps(core::route_definition route, route_monitor& monitor) {
    if (!route.connect_only) return route;
    if (!route.input.middlewares.empty() || !route.output.middlewares.empty()) monitor.note_omitted_steps();
    route.input.middlewares.clear();
    route.output.middlewares.clear();
    return route;
}

}  // namespace

side_instance::side_instance(core::route_definition definition, core::table_task task, const config::known_types& types, core::logger& log,
                             core::instance_directories directories)
    : monitor_(std::make_shared<route_monitor>(std::make_shared<route_probes>(), nullptr, stop_hooks{}, task)),
      route_(without_idle_steps(std::move(definition), *monitor_), {.endpoints = types.endpoints,
                                                                    .middlewares = types.middlewares,
                                                                    .log = log,
                                                                    .executor = pool_.executor(),
                                                                    .directory_of = std::move(directories),
                                                                    .observer = monitor_}) {
    const auto ended = std::make_shared<std::promise<void>>();
    end_ = ended->get_future();
    route_.pause();
    route_.start([ended] { ended->set_value(); });
}

side_instance::~side_instance() {
    route_.stop();
    const bool has_stopped = end_.wait_for(2 * route_.definition().shutdown_timeout) == std::future_status::ready;
    if (has_stopped && !route_.snapshot().abandoned) return;
    std::cerr << "mqbridge: " << route_.definition().name << ": a call of a plugin has not returned\n";
    std::_Exit(exit_failed);
}

bool side_instance::has_ended() {
    const bool is_over = end_.wait_for(std::chrono::milliseconds{50}) == std::future_status::ready;
    const core::route_snapshot snapshot = route_.snapshot();
    const auto now = std::chrono::steady_clock::now();
    if (snapshot.cause.empty() || snapshot.state == core::route_state::paused) last_healthy_ = now;
    const std::chrono::seconds patience{snapshot.has_connected ? 60 : 10};
    if (snapshot.state == core::route_state::failed || now - last_healthy_ > patience) throw verify_error{snapshot.cause};
    return is_over;
}

boost::json::value side_instance::report() const { return core::lenient::parse(monitor_->tables()); }

}  // namespace mqb::host
