#include "host/config/steps.hpp"

#include <algorithm>

namespace mqb::config {

namespace {

// Empty if the middleware does the same on both sides.
std::string_view difference_between_sides(std::string_view type) {
    if (type == "compression") return "decompresses on an input and compresses on an output";
    if (type == "encryption") return "decrypts on an input and encrypts on an output";
    if (type == "schema_registry") return "decodes on an input and encodes on an output";
    if (type == "cookie_jar") return "keeps the session of one endpoint";
    return {};
}

// An unknown type fits both sides; the planner reports it.
std::uint32_t sides_in_route(const core::middleware_factory* factory) {
    if (!factory) return core::consumer_side | core::publisher_side;
    const bool fits_output = (factory->sides() & core::publisher_side) != 0;
    if (fits_output && factory->stands_next_to_source()) return core::publisher_side;
    return factory->sides();
}

}  // namespace

bool needs_explicit_side(std::string_view type) { return !difference_between_sides(type).empty(); }

void assign_route_steps(const std::vector<typed_config>& steps, const core::CustomMiddlewareFactory& types, endpoint_shape& input,
                        endpoint_shape& output, findings& to) {
    std::vector<typed_config> on_input;
    std::vector<typed_config> on_output;
    for (auto step = steps.rbegin(); step != steps.rend(); ++step) {
        const std::uint32_t sides = sides_in_route(types.find(step->type).get());
        if (needs_explicit_side(step->type)) {
            to.error(step->at, step->path,
                     '"' + step->type + "\" " + std::string{difference_between_sides(step->type)} +
                         "; move it to the steps of the input or of the output");
        } else if (on_output.empty() && (sides & core::consumer_side) != 0) {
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

void warn_of_dlq_below_retry(const std::vector<typed_config>& steps, findings& to) {
    const auto retry = std::ranges::find(steps, "retry", &typed_config::type);
    const auto dlq = std::ranges::find(steps, "dlq", &typed_config::type);
    if (dlq == steps.end() || dlq < retry) return;
    const bool has_own_retry = std::ranges::count(dlq, steps.end(), "retry", &typed_config::type) != 0;
    if (has_own_retry || (!dlq->is_step && !retry->is_step)) return;
    to.warning(dlq->at, dlq->path,
               "does not get the messages for which " + retry->path +
                   " has used up its attempts, because a step handles only the failures of the steps below it; move dlq above retry");
}

}  // namespace mqb::config
