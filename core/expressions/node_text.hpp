// The text of a part of a program.
#pragma once

#include "core/expressions/code.hpp"

namespace mqb::core::expressions {

// It compiles by itself, unless it uses a name or a `#` of the code around it.
[[nodiscard]] std::string node_text(const code& whole, const node& part);

}  // namespace mqb::core::expressions
