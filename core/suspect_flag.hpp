// The flag of an outcome whose failure does not name its message.
#pragma once

#include <cstdint>

namespace mqb::core {

inline constexpr std::uint32_t suspect_flag = 8;  // MQB_SUSPECT

}  // namespace mqb::core
