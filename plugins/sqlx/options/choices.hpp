// The values of options that several endpoints have.
#pragma once

#include <cstdint>

namespace mqb::sqlx {

enum class capture_mode : std::uint8_t { capture_new, capture_all, snapshot };

}  // namespace mqb::sqlx
