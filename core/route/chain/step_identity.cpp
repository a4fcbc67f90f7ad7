#include "core/route/chain/step_identity.hpp"

#include <algorithm>
#include <map>
#include <ranges>

namespace mqb::core {

namespace {

void collect_steps(const endpoint_definition& endpoint, std::vector<identified_step>& steps);

void collect_nested_steps(const std::vector<nested_definition>& parts, std::vector<identified_step>& steps) {
    for (const nested_definition& part : parts) collect_steps(part.endpoint, steps);
}

// The middlewares that the host adds have no index, or precede the entry whose path they share.
void collect_steps(const endpoint_definition& endpoint, std::vector<identified_step>& steps) {
    for (const middleware_definition& step : endpoint.middlewares | std::views::reverse) {
        const auto has_its_path = [&](const identified_step& known) { return known.step->path == step.path; };
        if (step.path.ends_with(']') && std::ranges::none_of(steps, has_its_path)) steps.push_back({&step, step.name});
        collect_nested_steps(step.nested, steps);
    }
    collect_nested_steps(endpoint.nested, steps);
}

}  // namespace

std::vector<identified_step> identified_steps(const route_definition& route) {
    std::vector<identified_step> steps;
    collect_steps(route.input, steps);
    collect_steps(route.output, steps);
    if (route.dead_letters.endpoint) collect_steps(*route.dead_letters.endpoint, steps);

    std::map<std::string, unsigned> last_numbers;  // by type
    for (identified_step& one : steps) {
        while (one.identity.empty()) {
            std::string candidate = one.step->type + '-' + std::to_string(++last_numbers[one.step->type]);
            if (!std::ranges::contains(steps, candidate, &identified_step::identity)) one.identity = std::move(candidate);
        }
    }
    return steps;
}

std::string directory_name(const route_definition& route, const std::string& path) {
    if (!path.contains('[')) return path;
    const std::vector<identified_step> steps = identified_steps(route);
    // Inner steps follow the step that contains them.
    for (const identified_step& one : steps | std::views::reverse)
        if (path.starts_with(one.step->path)) return std::string{step_directory_prefix} + one.identity + path.substr(one.step->path.size());
    return path;
}

}  // namespace mqb::core
