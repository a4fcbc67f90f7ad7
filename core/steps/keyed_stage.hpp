// Applies `when` and `on_error` to a message_stage, which can still be fused with its neighbours.
#pragma once

#include "core/middlewares/stage/message_stage.hpp"
#include "core/result.hpp"

namespace mqb::core {

class step_keys;

// Returns the stage itself if `keys` is null or has neither key.
[[nodiscard]] result<std::unique_ptr<message_stage>> with_keys(result<std::unique_ptr<message_stage>> stage,
                                                               const std::shared_ptr<const step_keys>& keys);

}  // namespace mqb::core
