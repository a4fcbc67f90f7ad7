// Rewrites mq-bridge's expressions and keys, so that they give the results that they have there.
#pragma once

#include "core/expressions/program.hpp"
#include "host/config/node.hpp"

namespace mqb::config::mq_bridge {

// In mq-bridge, `+` joins any two strings, and a string is unequal to other types. This puts asText(…) where that matters.
[[nodiscard]] node_ptr with_text_rules(const node_ptr& expression, core::expressions::purpose use);

// In mq-bridge, a message that lacks a part of a deduplication key has its id as the key.
[[nodiscard]] node_ptr with_id_as_fallback(const node_ptr& key_template);

// The step that gives the value "default" to a message without this metadata key, as mq-bridge's weak_join does.
[[nodiscard]] node_ptr default_group_step(const node& key);

}  // namespace mqb::config::mq_bridge
