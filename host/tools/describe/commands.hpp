// The commands plugins and describe. Each returns the exit code.
#pragma once

#include "host/runtime/type_lookup.hpp"

namespace mqb::host {

struct plugins_options {
    plugin_options plugins;
    bool json = false;
    bool verify = false;
    bool all = false;  // the files instead of the components
};
[[nodiscard]] int list_plugins(const plugins_options& options);

struct describe_options {
    std::string name;
    plugin_options plugins;
    bool json = false;
    bool all = false;
    std::uint32_t sides = 3;  // to show
};
[[nodiscard]] int describe(const describe_options& options);

}  // namespace mqb::host
