// Resolves the `format` of a configuration, and validates `format_options` against that format's plugin.
#pragma once

#include "host/config/known_types.hpp"
#include "host/config/validation.hpp"

namespace mqb::config {

struct planned_format {
    std::string options;  // JSON; empty unless the format is a usable plugin
    std::string broken;   // why its plugin cannot be used
};

struct format_planner {
    const known_types& types;
    validation& checks;
    findings& found;
    type_names* wanted;  // if set, unknown names are only collected
    bool is_enabled;     // otherwise a missing plugin is only a warning

    // `options` is the property with x-mqb-formats of the map at `where`.
    [[nodiscard]] planned_format plan(const node& map, const property& options, const place& where) const;
};

}  // namespace mqb::config
