// The rules of the SDK's shared options, by option. Every surface whose schema has the option gets them before its own rules.
#pragma once

#include <string_view>

namespace mqb::config {

inline constexpr std::string_view shared_rules = R"json({
  "source_metadata": [
    {"edition": 2, "side": "input", "option": "source_metadata", "value": true,
     "when": "route.reads_source or 'reads_source' in route.output", "effect": "messages get the metadata mqb.src.…"},
    {"edition": 1, "side": "input", "option": "source_metadata",
     "when": "source_metadata == null and route.reads_source and not ('gives_source' in route.input)",
     "warning": "is not set, so the metadata mqb.src.… that this route reads is missing; set it to true"}
  ]
})json";

}  // namespace mqb::config
