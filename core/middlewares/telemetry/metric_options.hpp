// Reads and checks the options of a `metric` step.
#pragma once

#include "core/middlewares/telemetry/metric_values.hpp"
#include "core/result.hpp"
#include "core/templates/text_template.hpp"

namespace mqb::core {

struct metric_options {
    metric_definition definition;
    templates::text_template value;
    std::vector<templates::text_template> labels;  // in the order of definition.labels
};

[[nodiscard]] std::string_view metric_step_schema() noexcept;
[[nodiscard]] result<metric_options> read_metric_options(std::string_view config);
// The failure completes a sentence that starts with the value.
[[nodiscard]] result<double> read_metric_value(std::string_view text, const metric_definition& definition);

}  // namespace mqb::core
