// Recognizes an expression or a template where a route file needs the path of a field. Such a path would match nothing.
#pragma once

#include <string_view>

namespace mqb::core::expressions {

enum class notation { path, expression, text_template };

// Names such as `first-name`, `km/h`, `Price (EUR)` and `Sales in USD` count as paths.
[[nodiscard]] notation notation_of(std::string_view text);

}  // namespace mqb::core::expressions
