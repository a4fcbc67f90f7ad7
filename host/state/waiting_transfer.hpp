// Moves waiting messages: to another location, to a renamed route, or among the dead letters.
#pragma once

#include "host/state/waiting_archive.hpp"

namespace mqb::state {

// Each function writes a few MiB to the destination before it removes them from the source, so an interruption can repeat messages,
// but loses none. All return the number of messages. Those that move get new ids, and keep the order of their keys.

// No host may run during these two. They fail at a message that cannot be decoded.
[[nodiscard]] core::result<std::uint64_t> move_waiting(const letter_location& from, const letter_location& to);
[[nodiscard]] core::result<std::uint64_t> rename_waiting(const letter_location& location, const std::string& from, const std::string& to);

// Turns them into dead letters of the class `skipped`. One that cannot be decoded stays, unless the filter names its id.
[[nodiscard]] core::result<std::uint64_t> give_up_waiting(const letter_location& location, const letter_filter& filter, std::uint64_t now);

}  // namespace mqb::state
