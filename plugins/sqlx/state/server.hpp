// PostgreSQL as the state server of a deployment.
#pragma once

#include <mqb/state_server.h>

namespace mqb::sqlx::shared_state {

extern const mqb_state_server server_table;

}  // namespace mqb::sqlx::shared_state
