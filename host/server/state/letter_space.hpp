// Estimates whether the dead-letter store would accept more records of a route.
#pragma once

#include "host/state/letter_archive.hpp"

#include <cstdint>
#include <string>

namespace mqb::host {

// Blocks on the disk or the server. False also if the store cannot be read. `max_bytes` is the route's limit, or 0 if it has none.
[[nodiscard]] bool has_space_for_letters(const state::letter_location& location, const std::string& route, std::uint64_t max_bytes);

}  // namespace mqb::host
