// Adapts the expressions of a route to a source that has only text (docs/components/expressions.md#sources-that-have-only-text).
#pragma once

#include "core/expressions/program.hpp"
#include "host/config/known_types.hpp"
#include "host/config/text_fields.hpp"

namespace mqb::config {

// Refuses `+` between two fields with such text, and puts asNumbers(…) around each ordering of two strings. Nested endpoints are left out.
void adapt_to_text(typed_config& component, const text_fields& payload, findings& to);

// The same for the steps of an endpoint, which `payload` enters. Returns what leaves them.
[[nodiscard]] text_fields adapt_steps_to_text(endpoint_shape& endpoint, text_fields payload, const known_types& types, findings& to);

// The condition of a tool, which then orders strings as a filter in the route does.
[[nodiscard]] core::expressions::program adapted_condition(const core::expressions::program& condition, const text_fields& payload);

}  // namespace mqb::config
