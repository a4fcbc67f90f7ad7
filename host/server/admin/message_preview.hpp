// The beginning of a message as JSON, without secrets, for `mqbridge tap` and the live page.
#pragma once

#include "host/runtime/scrubber.hpp"
#include "host/server/routes/tap_point.hpp"
#include "host/state/letter.hpp"

#include <boost/json/object.hpp>

namespace mqb::host::admin {

// A sample should have this many bytes more than are shown, so that a secret is recognised where the preview cuts through it.
inline constexpr std::size_t preview_margin = 4096;

// {"id", "size", "truncated", "payload" or "payload_base64", "metadata": [{"key", "type", "value"}]}
[[nodiscard]] boost::json::object preview_of(const sampled_message& message, std::size_t max_bytes, const scrubber& clean);
[[nodiscard]] boost::json::object preview_of(const state::letter_content& letter, std::size_t max_bytes, const scrubber& clean);

}  // namespace mqb::host::admin
