// Writes a script of assignments, as Bloblang and VRL have them, as one of our expressions.
#pragma once

#include <string>
#include <string_view>

namespace mqb::config::repair {

// `root.a = this.b` and `.a = .b` become `set($root, "a", b)`. With `starts_empty`, the result has only what the script assigns.
// Empty for any other text. Functions keep their names, so only a check tells whether the result is valid.
[[nodiscard]] std::string assignments_as_expression(std::string_view script, bool starts_empty);

}  // namespace mqb::config::repair
