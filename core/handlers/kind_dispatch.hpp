// kind_dispatch: one function of many, each for the messages of one kind.
#pragma once

#include "core/handlers/handler_function.hpp"

#include <map>
#include <optional>
#include <string>

namespace mqb::core {

struct kind_functions {
    std::map<std::string, handler_function, std::less<>> of;  // metadata `kind`
    std::optional<handler_function> otherwise;                // no kind, or another one; none: such messages are refused
};

// It suspends where one of them does. Where one takes batches it does too, and gives each function the consecutive messages of its kind, one run
// after the other; what throws fails its own message or run alone.
[[nodiscard]] handler_function dispatch_by_kind(kind_functions all);

}  // namespace mqb::core
