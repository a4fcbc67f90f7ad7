// Predicts, without a message, which fields reach a route's output without a type.
#pragma once

#include "core/route.hpp"

namespace mqb::core {

struct type_forecast {
    bool lacks_all = false;
    std::vector<std::string> untyped_fields;   // as keys of the step `types`
    std::vector<std::string> doubtful_fields;  // a merge keeps their declared types, though an undeclared member may replace them
};

// It reports nothing of a step whose effect it cannot tell.
[[nodiscard]] type_forecast forecast_types(const route_definition& route, bool is_source_typed, const CustomMiddlewareFactory& steps);

}  // namespace mqb::core
