// The values of options that several endpoints have.
#pragma once

#include <cstdint>

namespace mqb::sqlx {

enum class capture_mode : std::uint8_t { capture_new, capture_all, snapshot };
enum class snapshot_timing : std::uint8_t { before_changes, beside_changes };
enum class schema_change_action : std::uint8_t { snapshot, warn, fail };
enum class timestamp_format : std::uint8_t { text, rfc3339 };

}  // namespace mqb::sqlx
