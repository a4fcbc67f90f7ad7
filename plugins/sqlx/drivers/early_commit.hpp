// Lets a PostgreSQL transaction take one round trip instead of two.
#pragma once

#include <string_view>

namespace mqb::sqlx {

// If this is the first statement for submit(), the commit is sent with the statements. The transaction fails instead of waiting for a
// lock, where it could outlive a crashed bridge. Its errors do not tell a failed version check from a bad row, so repeat it without this.
inline constexpr std::string_view early_commit_sql = "SELECT set_config('lock_timeout', '50ms', true)";

}  // namespace mqb::sqlx
