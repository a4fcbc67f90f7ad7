// The hash in stored names and checkpoints.
#pragma once

#include <mqb/base/fnv.hpp>

#include <cstdint>
#include <string_view>

namespace mqb::formats {

// Finds damage and replacement, not malice.
inline std::uint64_t checksum(std::string_view bytes) noexcept { return base::fnv1a(bytes); }

}  // namespace mqb::formats
