// A drop-in plugin is a preset of the plugin `command`: its factories wrap a route's options in the manifest's settings, and pass the call on.
#pragma once

#include "sdk/dropin/manifest.hpp"

#include <mqb/plugin.h>

#include <functional>
#include <string_view>
#include <vector>

namespace mqb::dropin {

// What the library of `command` offers. It is never closed.
struct runner {
    std::vector<mqb_factory> factories;
    std::function<const void*(std::string_view id)> table;
};

// Any thread. The result lives as long as the process, and is the same for an equal manifest and runner. Throws std::runtime_error.
[[nodiscard]] const mqb_plugin* make_plugin(const manifest& plugin, const runner& command);

}  // namespace mqb::dropin
