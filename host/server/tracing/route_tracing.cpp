#include "host/server/tracing/route_tracing.hpp"

#include "host/config/tracing.hpp"
#include "host/server/tracing/span_attributes.hpp"

namespace mqb::host {

namespace {

std::shared_ptr<state::journal_writer>& process_journal() {
    static std::shared_ptr<state::journal_writer> writer;
    return writer;
}

std::shared_ptr<state::journal_writer> journal_for(const state::journal_limits& limits, const host_state* kept, core::logger& log) {
    if (kept == nullptr) return nullptr;
    const std::filesystem::path directory = kept->directory.path() / state::journal_directory_name;
    if (limits.max_bytes == 0) {
        state::mark_journal_off(directory);
        return nullptr;
    }
    if (!process_journal()) process_journal() = state::journal_writer::start(directory, limits, log);
    return process_journal();
}

}  // namespace

core::route_definition with_tracing(core::route_definition route, const core::route_environment& environment, route_monitor& monitor,
                                    const host_state* kept) {
    const state::journal_limits limits{route.trace.journal_bytes, route.trace.journal_age_ms};
    const auto journal = journal_for(limits, kept, environment.log);
    if (!journal && route.trace.otel_config.empty()) return route;

    core::route_points& points = *monitor.points();
    const auto tracker = std::make_shared<message_tracker>(route, environment, points, journal);
    const std::size_t listener = points.add_listener(tracker);
    for (core::point& point : points.all()) point.subscribe(listener, tracker->map().at(point).events);
    monitor.set_watcher(tracker);
    if (journal) journal->attach(tracker, limits);
    for (core::middleware_definition& step : route.input.middlewares)
        if (step.path == config::tracing_step_path) step.made_by = with_span_attributes(environment.middlewares.find(step.type), tracker);
    return route;
}

void close_journal() {
    if (const auto journal = std::exchange(process_journal(), nullptr)) journal->close();
}

}  // namespace mqb::host
