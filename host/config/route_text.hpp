// Finds out whether a planned route has a source that has only text, for the conditions that tools evaluate beside it.
#pragma once

#include "core/route.hpp"
#include "host/config/known_types.hpp"
#include "host/config/text_fields.hpp"

namespace mqb::config {

// Of the first input or step that gives only text. If there is none, the result is not behind text.
[[nodiscard]] text_fields text_source_of(const core::route_definition& route, const known_types& types);

}  // namespace mqb::config
