#include "host/config/steps.hpp"

#include "core/schema/component_traits.hpp"
#include "host/config/step_lists.hpp"

#include <algorithm>

namespace mqb::config {

namespace {

// An unknown type fits both sides; the planner reports it.
std::uint32_t sides_in_route(const core::middleware_factory* factory) {
    if (!factory) return core::consumer_side | core::publisher_side;
    const bool fits_output = (factory->sides() & core::publisher_side) != 0;
    if (fits_output && factory->stands_next_to_source()) return core::publisher_side;
    return factory->sides();
}

bool contains_retry(const node& options, const core::CustomMiddlewareFactory& types) {
    const auto retries = [&](const entry& key) { return core::step_traits(key.key, types).retries; };
    const auto is_retry = [&](const node_ptr& step) {
        return std::ranges::any_of(step->entries, retries) || core::step_traits(step->text, types).retries;
    };
    const auto has_retry = [&](const entry& option) {
        const bool lists_retry = option.key == "steps" && std::ranges::any_of(flattened_steps(*option.value), is_retry);
        return lists_retry || contains_retry(*option.value, types);
    };
    return std::ranges::any_of(options.entries, has_retry) ||
           std::ranges::any_of(options.items, [&](const node_ptr& item) { return contains_retry(*item, types); });
}

// `rest` begins with the step. The stored state of a step that counts depends on its side.
bool retries_on_output(const auto& rest, const core::CustomMiddlewareFactory& types) {
    const typed_config& first = rest.front();
    const auto can_move = [&](const typed_config& step) {
        const auto factory = types.find(step.type);
        if (!factory || (factory->sides() & core::publisher_side) == 0) return false;
        return !core::step_traits(step.type, types).counts;
    };
    return first.config && contains_retry(*first.config, types) && std::ranges::all_of(rest, can_move);
}

}  // namespace

void assign_route_steps(const std::vector<typed_config>& steps, const core::CustomMiddlewareFactory& types, endpoint_shape& input,
                        endpoint_shape& output, bool has_handler, findings& to) {
    std::vector<typed_config> on_input;
    std::vector<typed_config> on_output;
    for (auto step = steps.rbegin(); step != steps.rend(); ++step) {
        const std::uint32_t sides = sides_in_route(types.find(step->type).get());
        const std::string difference = core::step_traits(step->type, types).sides_differ;
        const bool starts_output = on_output.empty() && !has_handler && retries_on_output(std::ranges::subrange{step, steps.rend()}, types);
        if (!difference.empty()) {
            to.error(step->at, step->path, '"' + step->type + "\" " + difference + "; move it to the steps of the input or of the output");
        } else if (on_output.empty() && (sides & core::consumer_side) != 0 && !starts_output) {
            on_input.push_back(*step);
        } else if (on_output.empty() || (sides & core::publisher_side) != 0) {
            on_output.push_back(*step);
        } else {
            to.error(
                step->at, step->path,
                '"' + step->type + "\" works on the input; move it above \"" + on_output.front().type + "\", which works on the output");
        }
    }
    input.middlewares.insert(input.middlewares.begin(), on_input.rbegin(), on_input.rend());
    output.middlewares.insert(output.middlewares.end(), on_output.rbegin(), on_output.rend());
}

void warn_of_dlq_below_retry(const std::vector<typed_config>& steps, const core::CustomMiddlewareFactory& types, findings& to) {
    const auto retries = [&](const typed_config& step) { return core::step_traits(step.type, types).retries; };
    const auto takes_failures = [&](const typed_config& step) { return core::step_traits(step.type, types).takes_failures; };
    const auto retry = std::ranges::find_if(steps, retries);
    const auto dlq = std::ranges::find_if(steps, takes_failures);
    if (dlq == steps.end() || dlq < retry) return;
    const bool has_own_retry = std::any_of(dlq, steps.end(), retries);
    if (has_own_retry) return;
    to.warning(dlq->at, dlq->path,
               "does not get the messages for which " + retry->path +
                   " has used up its attempts, because a step handles only the failures of the steps below it; move " + dlq->type +
                   " above " + retry->type);
}

}  // namespace mqb::config
