// The shapes that result from the functions which change or select an object's keys.
#pragma once

#include "core/expressions/code.hpp"
#include "core/middlewares/types/shape.hpp"

namespace mqb::core::shapes {

// `call` is one of mapKeys, mapKeysDeep, filterKeys and flattenKeys, and `subject` the shape of its first argument.
[[nodiscard]] shape with_changed_keys(const expressions::code& code, const expressions::node& call, const shape& subject);

}  // namespace mqb::core::shapes
