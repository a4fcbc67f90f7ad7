// Finds the expressions whose result depends on their earlier evaluations.
#pragma once

#include "core/expressions/program.hpp"

namespace mqb::core::expressions {

// Each compilation has its own counters, so a step with such an expression must not be copied for parallel evaluation.
[[nodiscard]] bool calls_counter(const program& expression) noexcept;

}  // namespace mqb::core::expressions
