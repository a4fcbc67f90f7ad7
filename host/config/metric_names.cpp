#include "host/config/metric_names.hpp"

#include "core/middlewares/telemetry/metric_options.hpp"
#include "core/middlewares/telemetry/steps.hpp"

namespace mqb::config {

namespace {

void collect_metrics(const core::endpoint_definition& endpoint, const core::CustomMiddlewareFactory& steps,
                     std::vector<declared_metric>& metrics) {
    for (auto step = endpoint.middlewares.rbegin(); step != endpoint.middlewares.rend(); ++step) {
        for (const core::nested_definition& child : step->nested) collect_metrics(child.endpoint, steps, metrics);
        if (step->made_by || !core::is_metric_step(step->type, steps)) continue;
        if (auto options = core::read_metric_options(step->config)) metrics.push_back({{}, step->path, std::move(options->definition)});
    }
    for (const core::nested_definition& child : endpoint.nested) collect_metrics(child.endpoint, steps, metrics);
}

// OpenMetrics clients take the counters `a` and `a_total` for the same one.
std::vector<std::string> occupied_names(const core::metric_definition& definition) {
    const std::string& name = definition.name;
    if (definition.type == "histogram") return {name, name + "_bucket", name + "_sum", name + "_count"};
    if (definition.type == "counter" && !name.ends_with("_total")) return {name, name + "_total"};
    return {name};
}

std::string metric_conflict(const declared_metric& metric, const declared_metric& earlier) {
    const core::metric_definition& own = metric.definition;
    const core::metric_definition& other = earlier.definition;
    const std::string subject = "the metric " + own.name;
    const std::string place = " at " + earlier.route + '.' + earlier.path;
    if (own.name != other.name) return subject + " clashes with the " + other.type + ' ' + other.name + place + "; rename one of them";
    if (own.type != other.type) return subject + " is a " + other.type + place + "; use one type, or two names";
    if (own.labels != other.labels) return subject + " has other labels" + place + "; use the same label names, or two names";
    if (own.bounds != other.bounds) return subject + " has other buckets" + place + "; use the same buckets, or two names";
    if (own.max_series != other.max_series) return subject + " has another max_series" + place + "; use the same limit, or two names";
    return {};
}

}  // namespace

std::vector<declared_metric> metrics_of(const core::route_definition& route, const core::CustomMiddlewareFactory& steps) {
    std::vector<declared_metric> metrics;
    collect_metrics(route.input, steps, metrics);
    collect_metrics(route.output, steps, metrics);
    if (route.dead_letters.endpoint) collect_metrics(*route.dead_letters.endpoint, steps, metrics);
    for (declared_metric& metric : metrics) metric.route = route.name;
    return metrics;
}

std::string metric_names::claim(const declared_metric& metric) {
    for (const std::string& name : occupied_names(metric.definition)) {
        const declared_metric& owner = owners_.try_emplace(name, metric).first->second;
        std::string conflict = metric_conflict(metric, owner);
        if (!conflict.empty()) return conflict;
    }
    return {};
}

}  // namespace mqb::config
