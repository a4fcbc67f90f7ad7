// parallel: mq-bridge's marker for steps that may run concurrently. The host decides that by itself, so the marker does nothing.
#pragma once

#include "core/registry.hpp"

namespace mqb::core {

[[nodiscard]] std::shared_ptr<middleware_factory> make_parallel_factory();

}  // namespace mqb::core
