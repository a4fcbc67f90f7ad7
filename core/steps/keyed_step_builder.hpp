// Chooses how a step gets its keys: a stage applies them itself, and any other step is put between adapters.
#pragma once

#include "core/step_builder.hpp"

namespace mqb::core {

[[nodiscard]] std::shared_ptr<const step_builder> make_keyed_step_builder();

}  // namespace mqb::core
