// The settings `journal` and `otel`, which apply to every route.
#pragma once

#include "host/config/endpoint_planner.hpp"
#include "host/config/plan.hpp"

namespace mqb::config {

// Without an index, so that the other steps keep their state directories.
inline constexpr std::string_view tracing_step_path = "input.otel";

[[nodiscard]] const schema& journal_schema();

struct tracing_plan {
    core::trace_definition journal;  // only the limits are set
    std::optional<core::middleware_definition> step;
};
[[nodiscard]] tracing_plan plan_tracing(const settings& given, endpoint_planner& planner, findings& found);
void apply_tracing(const tracing_plan& tracing, core::route_definition& route);

// Only a host that runs the route adds the step, so that tests and checks send no spans.
void add_tracing_step(core::route_definition& route, const core::CustomMiddlewareFactory& types);

}  // namespace mqb::config
