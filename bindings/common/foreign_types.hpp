// Handlers, endpoints and middlewares whose work is done by the runtime, as jobs.
#pragma once

#include "bindings/common/exchange.hpp"
#include "core/handlers/handler_factory.hpp"
#include "core/registry.hpp"

namespace mqb::bindings {

// `handle`: of the route.
[[nodiscard]] std::shared_ptr<core::handler_factory> foreign_handler(std::shared_ptr<exchange> with, std::uint64_t handle);
[[nodiscard]] std::shared_ptr<core::endpoint_factory> foreign_endpoint(std::shared_ptr<exchange> with, std::string type, bool acknowledges);
[[nodiscard]] std::shared_ptr<core::middleware_factory> foreign_middleware(std::shared_ptr<exchange> with, std::string type);

}  // namespace mqb::bindings
