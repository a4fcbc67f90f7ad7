// Derives the shape of an expression's result from that of the payload.
#pragma once

#include "core/expressions/program.hpp"
#include "core/middlewares/types/shape.hpp"

namespace mqb::core::shapes {

// A function without a rule gives `unknown`, and so does an expression whose shapes grow too large.
[[nodiscard]] shape result_of(const expressions::program& expression, const shape& payload);

}  // namespace mqb::core::shapes
