// Applies the rule for "a message or an outage" to the retryable failures that a publisher cannot attribute itself.
#pragma once

#include "core/promises.hpp"
#include "core/publisher.hpp"

#include <memory>

namespace mqb::core {

// An outcome `again` with the flag MQB_SUSPECT stays so only if base::step_judge blames its message. Otherwise it becomes `unsent`, with
// its text and a backoff. With MQB_MAY_BE_REFUSED too, a blamed message is refused.
// Returns `leaf` itself if the route's input has callers, who must hear of each failure.
[[nodiscard]] std::unique_ptr<publisher> judging_suspects(std::unique_ptr<publisher> leaf, const promises& of_input);

}  // namespace mqb::core
