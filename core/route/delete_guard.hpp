// A decorator that refuses the captured deletes and truncates that its output would write like rows.
#pragma once

#include "core/publisher.hpp"

#include <memory>

namespace mqb::core {

[[nodiscard]] std::unique_ptr<publisher> refusing_deletes(std::unique_ptr<publisher> output);

}  // namespace mqb::core
