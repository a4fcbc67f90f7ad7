// The flags of an outcome whose failure does not name its message.
#pragma once

#include <cstdint>

namespace mqb::core {

inline constexpr std::uint32_t suspect_flag = 8;          // MQB_SUSPECT
inline constexpr std::uint32_t may_be_refused_flag = 16;  // MQB_MAY_BE_REFUSED

}  // namespace mqb::core
