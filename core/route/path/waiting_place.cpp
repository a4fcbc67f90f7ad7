#include "core/route/path/waiting_place.hpp"

#include "core/schema/component_traits.hpp"
#include "core/text/lenient_json.hpp"

#include <algorithm>
#include <cmath>

namespace mqb::core {

namespace {

double number_in(const boost::json::value& config, std::string_view option, double fallback) {
    const boost::json::value* const found = config.is_object() ? config.get_object().if_contains(option) : nullptr;
    return found != nullptr && found->is_number() ? found->to_number<double>() : fallback;
}

bool has_long_backoff(const middleware_definition& step) {
    const boost::json::value config = lenient::parse(step.config);
    const double attempts = number_in(config, "max_attempts", 3);
    const double growth = std::pow(std::max(number_in(config, "multiplier", 2), 1.0), attempts - 2);
    const double longest_ms = std::min(number_in(config, "initial_interval", 100) * growth, number_in(config, "max_interval", 5000));
    return attempts > 1 && longest_ms > std::chrono::duration<double, std::milli>{longest_short_backoff}.count();
}

struct retry_search {
    const CustomMiddlewareFactory& types;
    const middleware_definition* first_long = nullptr;
    bool has_one_inside_step = false;

    void visit(const endpoint_definition& output, bool is_inside_step) {
        for (auto step = output.middlewares.rbegin(); step != output.middlewares.rend(); ++step) {
            const component_traits traits = step_traits(*step, types);
            if (traits.takes_failures) continue;
            if (traits.retries && is_inside_step) has_one_inside_step = true;
            if (traits.retries && first_long == nullptr && has_long_backoff(*step)) first_long = &*step;
            for (const nested_definition& asked : step->nested) visit(asked.endpoint, true);
        }
        if (output.type == "request") return;
        for (const nested_definition& branch : output.nested) visit(branch.endpoint, is_inside_step);
    }
};

}  // namespace

const middleware_definition* first_long_retry(const route_definition& route, const CustomMiddlewareFactory& types) {
    retry_search search{types};
    search.visit(route.output, false);
    return search.first_long;
}

waiting_place waiting_place_of(const route_definition& route, const CustomMiddlewareFactory& types) {
    const bool has_handler = std::ranges::contains(route.output.middlewares, "handler", &middleware_definition::path);
    const bool is_ordered_without_key = route.order_by ? route.order_by_is_lane : route.keep_order;
    if (route.waits_in == waiting_place::step || has_handler || route.requires_exactly_once || is_ordered_without_key)
        return waiting_place::step;
    retry_search search{types};
    search.visit(route.output, false);
    if (search.first_long == nullptr) return search.has_one_inside_step ? waiting_place::memory : waiting_place::step;
    return route.drain || route.on_error != error_policy::dead_letter ? waiting_place::memory : route.waits_in;
}

}  // namespace mqb::core
