// The values of `metric` steps, for the admin plugin.
#pragma once

#include "host/server/supervisor/supervisor.hpp"

#include <boost/json/array.hpp>

namespace mqb::host::admin {

// One item for each metric of each route: {"route", "name", "type", "help", "bounds", "overflows", "errors",
// "series": [{"labels", "value", "buckets"}]}. It forgets the metrics that reloads have removed.
[[nodiscard]] boost::json::array step_metrics_json(const supervisor& routes, const scrubber& clean);

// For a host without a listener.
void warn_of_unserved_metrics(const supervisor& routes, core::logger& log);

}  // namespace mqb::host::admin
