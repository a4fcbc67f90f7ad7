// Takes the place of the other sources of this directory in the quick start's build.
#include "host/server/tracing/route_tracing.hpp"
#include "host/server/tracing/trace_report.hpp"

namespace mqb::host {

void close_journal() {}

core::route_definition with_tracing(core::route_definition route, const core::route_environment& environment, route_monitor& /*monitor*/,
                                    const host_state* /*kept*/) {
    if (route.trace.journal_bytes != 0)
        environment.log.write(core::log_level::warning, route.name, "", "the quick start's build does not include the journal");
    return route;
}

std::string trace_report(const std::filesystem::path& /*state_directory*/, const std::string& /*value*/, const std::string& /*route*/,
                         const scrubber& /*clean*/) {
    return R"({"error":"the quick start's build does not include the journal"})";
}

}  // namespace mqb::host
