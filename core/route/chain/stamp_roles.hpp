// How a route that requires exactly-once delivery gets it: its endpoints share one transaction, or the output commits the input's stamps.
#pragma once

#include "core/route.hpp"

#include <cstdint>
#include <vector>

namespace mqb::core {

// Flags of `promises`, with the numbers of the plugin ABI (asserted in host/loading).
inline constexpr std::uint32_t gives_stamps = 131072;
inline constexpr std::uint32_t commits_stamps = 262144;

// Whether the endpoint itself, without its middlewares, promises `flag`.
[[nodiscard]] bool leaf_promises(const endpoint_definition& endpoint, side which, std::uint32_t flag,
                                 const CustomEndpointFactory& endpoints);

// Whether the route requires exactly-once delivery and either declares ids or has endpoints that cannot share a transaction.
[[nodiscard]] bool uses_stamps(const route_definition& route, const CustomEndpointFactory& endpoints,
                               const CustomMiddlewareFactory& middlewares);

// The definition by which a route orders and retries its sends. With stamps, it is that of an at-least-once route.
[[nodiscard]] route_definition effective_definition(route_definition route, const CustomEndpointFactory& endpoints,
                                                    const CustomMiddlewareFactory& middlewares);

// The outermost middleware that makes stamps of its own. Null: they come from the endpoint.
[[nodiscard]] const middleware_definition* stamping_middleware(const endpoint_definition& input,
                                                               const CustomMiddlewareFactory& middlewares);

// Whether a component lies between the origin of the stamps and the outputs, inclusive. The address of its `nested` list within `route`
// identifies it, because one `ref` can serve both as an output and for dead letters.
[[nodiscard]] bool handles_stamps(const route_definition& route, const std::vector<nested_definition>& component,
                                  const CustomMiddlewareFactory& middlewares);

}  // namespace mqb::core
