// fanin: the input that reads several endpoints at once.
#pragma once

#include "core/registry.hpp"

namespace mqb::core {

[[nodiscard]] std::shared_ptr<endpoint_factory> make_fanin_factory();

}  // namespace mqb::core
