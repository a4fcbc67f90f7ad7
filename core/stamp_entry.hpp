// The metadata entry of exactly-once delivery, as <mqb/stamp.h> defines it. Patterns and `$meta` do not include it.
#pragma once

#include <string_view>

namespace mqb::core {

inline constexpr std::string_view stamp_entry_key = "mqb.src.stamp";
inline constexpr int stamp_entry_type = 255;

}  // namespace mqb::core
