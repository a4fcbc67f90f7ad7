// Decides where the messages of a route spend the backoffs of its `retry` steps.
#pragma once

#include "core/route.hpp"

namespace mqb::core {

// The first `retry` step whose messages could leave their send for a long backoff. Null if there is none. The steps of a destination
// of dead letters, and those inside a `request` or a step of the input, do not count.
[[nodiscard]] const middleware_definition* first_long_retry(const route_definition& route, const CustomMiddlewareFactory& types);

// `waits_in`, restricted to what the engine can do for this route:
//   - It is `step` without a `retry` that would use it, with an application's handler, with exactly-once delivery, and with an order
//     that is asked for without a key, or by lane.
//   - It is at most `memory` in a drain, without a long backoff, and unless `on_error` is `dead_letter`.
[[nodiscard]] waiting_place waiting_place_of(const route_definition& route, const CustomMiddlewareFactory& types);

}  // namespace mqb::core
