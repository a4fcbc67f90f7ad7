// Finds the metrics that routes declare, and refuses those that Prometheus could not tell apart.
#pragma once

#include "core/middlewares/telemetry/metric_values.hpp"
#include "core/route.hpp"

namespace mqb::config {

struct declared_metric {
    std::string route;
    std::string path;  // of the step
    core::metric_definition definition;
};

// Those of all valid `metric` steps, at any depth.
[[nodiscard]] std::vector<declared_metric> metrics_of(const core::route_definition& route, const core::CustomMiddlewareFactory& steps);

class metric_names {
public:
    // Returns the conflict with an earlier metric, or an empty string.
    [[nodiscard]] std::string claim(const declared_metric& metric);

private:
    std::map<std::string, declared_metric> owners_;  // by each name that a metric occupies
};

}  // namespace mqb::config
