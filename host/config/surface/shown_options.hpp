// The options of a component as route files write them. Those of a released plugin are shown under their common names.
#pragma once

#include "host/config/node.hpp"
#include "host/config/surface/surface.hpp"

namespace mqb::config {

// The pointers refer to the schema that the option was taken from.
struct shown_option {
    std::string name;
    schema value;                         // its default is the plugin's, before any rule
    const property* own = nullptr;        // null if the plugin has no such option
    const common_name* common = nullptr;  // null if it is written as the plugin has it

    [[nodiscard]] bool is_duration() const noexcept { return value.duration_step_ms != 0 || (common && common->unit_ms != 0); }
    // With dots between levels. Rules use this name.
    [[nodiscard]] const std::string& own_name() const noexcept { return common && !common->option.empty() ? common->option : name; }
    // A value of the plugin's option as it is written under this name, in JSON. None: the name cannot express it.
    [[nodiscard]] std::optional<std::string> spelling_of(const node& own_value) const;
};

// One level of a map, in the order of its schema, without the options that a route file may not use.
[[nodiscard]] std::vector<shown_option> shown_options(const schema& map, std::uint32_t side);

// Rewrites an entry that the host has generated with the plugin's own name and value.
void use_common_name(entry& option, const schema& map, std::uint32_t side);

}  // namespace mqb::config
