// Recognises a path that relies on a shell to expand `~`.
#pragma once

#include "host/config/schema.hpp"

#include <string>
#include <string_view>

namespace mqb::config {

// The error for `~`, `~/…` or `~USER/…`; empty for any other path.
[[nodiscard]] std::string home_path_fault(std::string_view path);

// Whether the option at this JSON pointer holds a path, by its schema or by the last word of its name.
[[nodiscard]] bool is_path_option(const schema& option, std::string_view pointer);

}  // namespace mqb::config
