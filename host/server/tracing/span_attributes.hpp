// Tells the step of the setting `otel` where each message came from, which step decided and where it went.
//
// Before each settle, the step gets one with REPLY_MORE entries whose reason is "span_attributes". The metadata of each reply holds the
// attributes. The step does not pass that settle on, and declares so with the trait `takes_span_attributes`.
#pragma once

#include "host/server/tracing/message_tracker.hpp"

namespace mqb::host {

// Returns `step` itself if it lacks the trait.
[[nodiscard]] std::shared_ptr<core::middleware_factory> with_span_attributes(std::shared_ptr<core::middleware_factory> step,
                                                                             std::shared_ptr<message_tracker> tracker);

}  // namespace mqb::host
