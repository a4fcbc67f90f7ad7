// Takes the place of the commands that the quick start's build leaves out (cmake/quick_start.cmake).
#ifdef MQB_QUICK_START

#include "host/cli/commands.hpp"
#include "host/server/tracing/route_tracing.hpp"
#include "host/server/tracing/trace_report.hpp"
#include "host/tools/authoring/commands.hpp"
#include "host/tools/completion/completion.hpp"
#include "host/tools/control/commands.hpp"
#include "host/tools/explain/commands.hpp"
#include "host/tools/peek/command.hpp"
#include "host/tools/state/checkpoint.hpp"
#include "host/tools/state/command.hpp"
#include "host/tools/try/command.hpp"
#include "host/tools/upgrade/commands.hpp"
#include "host/tools/verify/commands.hpp"
#include "host/tools/watch/commands.hpp"

#include <iostream>

namespace mqb::host {

namespace {

int refuse_omitted_command() {
    std::cerr << "mqbridge: the quick start's build does not include this command; ./dev install builds the whole program\n";
    return exit_failed;
}

}  // namespace

int explain(const outline_options& /*options*/) { return refuse_omitted_command(); }
int explain_resolved(const outline_options& /*options*/) { return refuse_omitted_command(); }
int graph(const outline_options& /*options*/) { return refuse_omitted_command(); }
int new_route(const new_route_options& /*options*/) { return refuse_omitted_command(); }
int peek(const peek_options& /*options*/) { return refuse_omitted_command(); }
int print_completion(const completion_options& /*options*/, const CLI::App& /*app*/) { return refuse_omitted_command(); }
int print_schema(const schema_options& /*options*/) { return refuse_omitted_command(); }
int run_checkpoint_command(const checkpoint_options& /*options*/) { return refuse_omitted_command(); }
int run_state_tool(const state_tool_options& /*options*/) { return refuse_omitted_command(); }
int run_tests(const test_options& /*options*/) { return refuse_omitted_command(); }
int tap(const tap_options& /*options*/) { return refuse_omitted_command(); }
int top(const top_options& /*options*/) { return refuse_omitted_command(); }
int try_route(const try_options& /*options*/) { return refuse_omitted_command(); }
int trace_message(const trace_options& /*options*/) { return refuse_omitted_command(); }
int upgrade_files(const upgrade_options& /*options*/) { return refuse_omitted_command(); }
int verify_mirrors(const verify_options& /*options*/) { return refuse_omitted_command(); }
int write_manual(const manual_options& /*options*/, const CLI::App& /*app*/) { return refuse_omitted_command(); }
void check_tables(const loaded_routes& /*loaded*/, std::vector<connect_result>& /*results*/) {}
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

#endif
