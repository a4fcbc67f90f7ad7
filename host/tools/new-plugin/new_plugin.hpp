// The command `new plugin`. It returns the exit code.
#pragma once

#include <string>

namespace mqb::host {

struct new_plugin_options {
    std::string name;
    std::string directory;  // empty: a folder of that name
    std::string language;   // cpp or python; empty: cpp
    // At most one of these selects the template for C++. The default is an input.
    bool is_input = false;
    bool is_output = false;
    bool is_step = false;
    bool is_network = false;
};
[[nodiscard]] int new_plugin(const new_plugin_options& options);

}  // namespace mqb::host
