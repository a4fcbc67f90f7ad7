// Says at compile time which libraries of host/tools this program has. Only the quick start's build lacks some.
#pragma once

#include <string_view>

namespace mqb::host {

// `name` is a directory of host/tools.
consteval bool has_tool(std::string_view name) {
    for (const std::string_view built : {MQB_BUILT_TOOLS})
        if (built == name) return true;
    return false;
}

// The function, or null if its tool is not built. Then the program does not refer to it.
template <class Function>
consteval Function* in_tool(std::string_view name, Function* function) {
    return has_tool(name) ? function : nullptr;
}

}  // namespace mqb::host
