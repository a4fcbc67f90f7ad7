// An input whose source never learns of a settlement, so that it gets all of its messages back.
#pragma once

#include "core/registry.hpp"

namespace mqb::host {

// Its consumers keep every batch until they close or reconnect. The caller must limit how many messages they read.
[[nodiscard]] std::shared_ptr<core::endpoint_factory> never_settling(std::shared_ptr<core::endpoint_factory> inner);

}  // namespace mqb::host
