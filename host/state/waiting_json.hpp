// Waiting messages as JSON, in the shapes that scripts rely on (docs/operate/waiting-messages.md).
#pragma once

#include "host/state/letter_json.hpp"
#include "host/state/waiting_archive.hpp"

namespace mqb::state {

// The members of a dead letter without `class`, and with `behind` and `next_attempt`. With `content`, also those of the message.
[[nodiscard]] std::string waiting_json(const waiting_head& head, const text_filter& clean, std::uint64_t now,
                                       const letter_content* content = nullptr);
// {"count", "behind", "in_memory", "bytes"}, and of the message that is due first: "next_attempt", "attempts", "endpoint" and "error".
[[nodiscard]] std::string waiting_json(const waiting_usage& usage, const text_filter& clean, std::uint64_t now);

}  // namespace mqb::state
