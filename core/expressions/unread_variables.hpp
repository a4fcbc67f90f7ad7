// Finds assignments without an effect, which are usually meant to change a field.
#pragma once

#include "core/expressions/code.hpp"

namespace mqb::core::expressions {

// The variable `_` is unread on purpose.
[[nodiscard]] inline std::vector<mistake> unread_variables(const code& compiled) {
    std::vector<bool> is_read(compiled.locals.size());
    for (const node& use : compiled.nodes)
        if (use.what == op::local) is_read[use.data] = true;
    std::vector<mistake> found;
    for (const node& assignment : compiled.nodes) {
        if (assignment.what != op::assign || is_read[assignment.data]) continue;
        const std::string& name = compiled.locals[assignment.data];
        if (name == "_") continue;
        std::string text = "the variable \"" + name;
        text += R"(" is never read, and an assignment changes no field; remove it, or write set($root, ")";
        text += name;
        text += "\", …)";
        found.push_back({assignment.offset, static_cast<std::uint32_t>(name.size()), std::move(text)});
    }
    return found;
}

}  // namespace mqb::core::expressions
