// The metadata that names the operation of a captured change (docs/deletions.md).
#pragma once

#include <array>
#include <string_view>

namespace mqb::base {

// Each capture has a prefix of its own, which its other entries share.
inline constexpr std::array<std::string_view, 3> operation_keys = {"postgres.operation", "mysql.operation", "mongodb.operation"};

}  // namespace mqb::base
