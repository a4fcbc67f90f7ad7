// The statements that an output runs before its first write.
#pragma once

#include "options/config.hpp"
#include "support/interrupter.hpp"

namespace mqb::sqlx {

// Uses a session of its own, so that nothing stays behind in a shared one. Throws bad_config for a statement that is refused.
// For `check --connect`, it stops at the first that could change what exists. Returns whether it has run all of them.
bool run_init_statements(const config& options, bool is_connect_check, support::interrupter& cancellation);

}  // namespace mqb::sqlx
