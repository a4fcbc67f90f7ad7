// Tells the stall report whether a step that retries a message in place blames that message.
//
// A failed receive carries only a text, so the step appends one of these notes. The plugin `command` repeats the first one.
#pragma once

#include <string_view>

namespace mqb::core {

inline constexpr std::string_view outage_note = "; this failure uses no attempt";
inline constexpr std::string_view blame_note = "; later messages have passed this step";

}  // namespace mqb::core
