#include "host/config/load_checks.hpp"

#include "core/schema/component_description.hpp"
#include "core/text/lenient_json.hpp"

#include <filesystem>

namespace mqb::config {

namespace {

// These return the path of the first part that remembers an earlier run, or an empty string.
std::string step_with_store(const core::endpoint_definition& endpoint) {
    for (const core::middleware_definition& step : endpoint.middlewares)
        for (const core::nested_definition& part : step.nested)
            if (part.store) return step.path;
    return {};
}

// A sequence does not promise keeps_position for its own checkpoint.
std::string input_part_with_state(const core::endpoint_definition& input) {
    const boost::json::value options = core::lenient::parse(input.config);
    if (input.type == "sequence" && !core::lenient::text(options, "group").empty()) return input.path + ".sequence";
    for (const core::nested_definition& part : input.nested)
        if (std::string path = input_part_with_state(part.endpoint); !path.empty()) return path;
    return step_with_store(input);
}

bool reads_named_pipe(const core::endpoint_definition& input) {
    const boost::json::value options = core::lenient::parse(input.config);
    std::error_code absent;
    if (input.type == "file" && std::filesystem::is_fifo(core::lenient::text(options, "path"), absent)) return true;
    return std::ranges::any_of(input.nested, [](const core::nested_definition& part) { return reads_named_pipe(part.endpoint); });
}

std::string load_obstacle(const planned_route& planned, const planned_ends& ends) {
    const core::route_definition& route = planned.definition;
    std::string stateful = input_part_with_state(route.input);
    if (stateful.empty()) stateful = step_with_store(route.output);
    if (!stateful.empty()) return stateful + " keeps state between runs, so a later run would load other rows; remove its store";
    if (ends.facts.input.contains("pipe") || reads_named_pipe(route.input))
        return "a pipe cannot be read again, and also ends when its writer fails; save the data to a file first";
    if (planned.input_resumes)
        return "the input consumes its messages or saves a position, so a rollback would lose them; "
               "read files or objects with resume: false, or a table with read_once: true";
    if (!route.drain && !ends.input_chain.back().has.has(core::promises::finite))
        return "needs an input that ends; set exit_on_empty: true on the route, or use copy with --drain";
    return {};
}

}  // namespace

void check_load(const route_shape& route, const planned_route& planned, const planned_ends& ends, const known_types& types, findings& to) {
    const std::string option = core::final_commit_option(planned.definition.output, types.endpoints);
    if (option.empty()) return;
    const std::string obstacle = load_obstacle(planned, ends);
    if (!obstacle.empty()) to.error(route.output.what.at, route.output.path, option + ": " + obstacle);
}

}  // namespace mqb::config
