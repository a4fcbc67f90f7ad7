// The types that a JSON Schema states.
#pragma once

#include <string>
#include <string_view>

namespace mqb::schema_registry {

// A notation. Only `type`, `properties`, `additionalProperties` and `items` count; whatever they leave open is `unknown`.
std::string json_schema_types(std::string_view schema);

}  // namespace mqb::schema_registry
