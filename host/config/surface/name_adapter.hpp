// The adapter for plugins that do not declare an option under the name that route files use: it applies the `names` of a surface and the
// vocabulary. Released plugin binaries depend on it, so it is frozen with the ABI. No bundled plugin uses it.
#pragma once

#include "host/config/surface/surface.hpp"
#include "host/config/validation.hpp"

namespace mqb::config {

// One level of a map, with the plugin's own names and values. `refuses_replaced`: an own name that has a common one is an error.
[[nodiscard]] node with_own_names(const node& map, const schema& against, const place& where, bool refuses_replaced, findings& found);

struct common_option {
    std::string key;                        // empty: the option has no effect
    std::optional<std::string> value = {};  // none: it stays as it is
};

// How a route file spells this value of a plugin's option. None: as it is.
[[nodiscard]] std::optional<common_option> common_spelling(const schema& map, const property& option, const node& value,
                                                           std::uint32_t side);

}  // namespace mqb::config
