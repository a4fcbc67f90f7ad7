// Lets a step continue while an endpoint that it sends requests to is down.
#pragma once

#include "core/registry.hpp"

namespace mqb::core {

// `service` keeps itself connected. The result does not wait for the end of an outage: connect succeeds, and a request fails
// temporarily. It takes one send at a time.
[[nodiscard]] std::unique_ptr<publisher> as_optional_service(std::unique_ptr<publisher> service, const instance_context& context);

}  // namespace mqb::core
