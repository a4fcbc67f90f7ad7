// The statements that an output runs before its first write.
#pragma once

#include "options/config.hpp"
#include "support/interrupter.hpp"

namespace mqb::sqlx {

// Uses a session of its own, so that nothing stays behind in a shared one. Throws bad_config for a statement that is refused.
void run_init_statements(const config& options, support::interrupter& cancellation);

}  // namespace mqb::sqlx
