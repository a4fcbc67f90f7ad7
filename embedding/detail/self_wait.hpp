// Keeps a blocking send to a `memory` channel from waiting for a consumer that only its own thread uses. Private.
#pragma once

#include "embedding/detail/open_publisher.hpp"

#include <chrono>
#include <memory>

namespace mqb::embedding {

// Waits on the sending thread, and returns false after the timeout.
// The send ends without its reader's confirmation only if all of this holds:
// - Its publisher has left `ack` to the default.
// - Its channel leads, directly or through a line of routes, to consumers that only this thread has opened and received from.
// - Those consumers have had one grace period, in which a thread that has just been given them can show itself.
// - A message waits for them, which the plugin checks. A route may also finish a message without passing it on.
[[nodiscard]] bool wait_for_send(open_publisher& output, const std::shared_ptr<send_request>& send, std::chrono::milliseconds timeout);

}  // namespace mqb::embedding
