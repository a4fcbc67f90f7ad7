// A table of the process's state server as a store, whose writes carry the fence of its route.
#pragma once

#include "core/registry.hpp"

#include <memory>

namespace mqb::state {

// The configuration is {"table": NAME}.
inline constexpr const char* server_store_type = "mqb-state";

[[nodiscard]] std::shared_ptr<core::store_factory> make_server_store_factory();

}  // namespace mqb::state
