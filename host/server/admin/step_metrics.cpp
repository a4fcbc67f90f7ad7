#include "host/server/admin/step_metrics.hpp"

#include "core/middlewares/telemetry/metric_registry.hpp"
#include "core/text/readable.hpp"
#include "host/config/metric_names.hpp"

#include <boost/json/object.hpp>

namespace mqb::host::admin {

namespace {

std::vector<config::declared_metric> deployed_metrics(const supervisor& routes) {
    std::vector<config::declared_metric> metrics;
    for (const deployed_route* route : routes.deployed())
        std::ranges::move(config::metrics_of(route->plan.definition, route->types->middlewares), std::back_inserter(metrics));
    return metrics;
}

boost::json::object series_json(const core::metric_definition& definition, std::string_view key, const core::metric_series& series) {
    boost::json::object labels;
    for (const std::string& name : definition.labels) {
        const std::string value{key.substr(0, key.find(core::metric_label_end))};
        key.remove_prefix(std::min(value.size() + 1, key.size()));
        labels[name] = value;
    }
    return {{"labels", std::move(labels)},
            {"value", series.value},
            {"buckets", boost::json::array(series.buckets.begin(), series.buckets.end())}};
}

boost::json::object family_json(const core::metric_values& metric, const scrubber& clean) {
    const core::metric_definition& definition = metric.definition;
    boost::json::array series;
    for (const auto& [key, content] : metric.series) series.push_back(series_json(definition, key, content));
    return {{"route", metric.route},
            {"name", definition.name},
            {"type", definition.type},
            {"help", core::readable(clean.clean(definition.help))},
            {"bounds", boost::json::array(definition.bounds.begin(), definition.bounds.end())},
            {"overflows", metric.overflows},
            {"errors", metric.errors},
            {"series", std::move(series)}};
}

}  // namespace

boost::json::array step_metrics_json(const supervisor& routes, const scrubber& clean) {
    // During a reload, routes of both versions run. Metrics that conflict then, or whose step has not started, are left out.
    config::metric_names names;
    std::set<core::metric_registry::family_id> declared;
    std::map<core::metric_registry::family_id, core::metric_definition> served;
    for (const config::declared_metric& metric : deployed_metrics(routes)) {
        const core::metric_registry::family_id id{metric.route, metric.definition.name};
        declared.insert(id);
        if (names.claim(metric).empty()) served.emplace(id, metric.definition);
    }
    core::metric_registry& registry = core::metric_registry::of_process();
    registry.retain(declared);
    boost::json::array families;
    for (const core::metric_values& metric : registry.values()) {
        const auto found = served.find({metric.route, metric.definition.name});
        if (found != served.end() && found->second.is_compatible(metric.definition)) families.push_back(family_json(metric, clean));
    }
    return families;
}

void warn_of_unserved_metrics(const supervisor& routes, core::logger& log) {
    const std::vector<config::declared_metric> metrics = deployed_metrics(routes);
    if (metrics.empty()) return;
    log.write(core::log_level::warning, metrics.front().route, metrics.front().path,
              "metric: nothing serves the metrics; set admin.metrics_addr or pass --metrics-addr");
}

}  // namespace mqb::host::admin
