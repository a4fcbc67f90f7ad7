// The store of one route's waiting messages, as the engine uses it.
#pragma once

#include "core/waiting_store.hpp"
#include "host/state/letter_archive.hpp"
#include "host/state/letter_limits.hpp"

namespace mqb::state {

// It has a thread of its own, and connects with its first call. `max_bytes` is a limit for its messages alone; 0 is none.
[[nodiscard]] std::unique_ptr<core::waiting_store> open_route_waiting(const letter_location& location, const letter_limits& limits,
                                                                      const std::string& route, std::optional<std::string> order_by,
                                                                      std::uint64_t max_bytes, core::mailbox& box);

}  // namespace mqb::state
