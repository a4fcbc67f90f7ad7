// What the schema of a component says about exactly-once routes: its rules with `stamps: true`.
#pragma once

#include "core/route.hpp"

#include <string>
#include <string_view>
#include <vector>

namespace mqb::config {

// The texts of the rules of one kind that apply to these options. docs/extend/plugin-abi.md lists the kinds.
[[nodiscard]] std::vector<std::string> stamp_rules(std::string_view schema, std::string_view config, std::string_view kind,
                                                   core::side which);

// The first such text of an endpoint or middleware, or empty.
[[nodiscard]] std::string stamp_rule(const auto& component, const auto& registry, std::string_view kind,
                                     core::side which = core::consumer_side) {
    const auto factory = registry.find(component.type);
    if (!factory) return {};
    const std::vector<std::string> texts = stamp_rules(factory->schema(), component.config, kind, which);
    return texts.empty() ? std::string{} : texts.front();
}

}  // namespace mqb::config
