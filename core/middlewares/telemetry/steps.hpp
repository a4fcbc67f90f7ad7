// The steps `log` and `metric`, which report on a message and pass it on unchanged.
#pragma once

#include "core/registry.hpp"

namespace mqb::core {

[[nodiscard]] std::shared_ptr<middleware_factory> make_log_factory();
[[nodiscard]] std::shared_ptr<middleware_factory> make_metric_factory();

// Whether the name stands for that step, and not for a plugin.
[[nodiscard]] bool is_log_step(std::string_view name, const CustomMiddlewareFactory& steps);
[[nodiscard]] bool is_metric_step(std::string_view name, const CustomMiddlewareFactory& steps);

}  // namespace mqb::core
