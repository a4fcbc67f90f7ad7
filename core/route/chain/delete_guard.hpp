// A decorator that refuses the captured deletes and truncates that its output would write like rows.
#pragma once

#include "core/publisher.hpp"

#include <memory>
#include <string>
#include <vector>

namespace mqb::core {

// `keys` are the operation_keys of the captures concerned.
[[nodiscard]] std::unique_ptr<publisher> refusing_deletes(std::unique_ptr<publisher> output, std::vector<std::string> keys);

}  // namespace mqb::core
