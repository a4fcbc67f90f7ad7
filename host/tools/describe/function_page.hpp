// Describes a function of the expression language with the parts of docs/components/functions that concern it.
#pragma once

#include <string>

namespace mqb::host {

// Also true for a method of dates.
[[nodiscard]] bool is_function_name(std::string_view name);
[[nodiscard]] std::string function_page(const std::string& name, bool as_json);

}  // namespace mqb::host
