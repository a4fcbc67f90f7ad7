// Where a cursor is saved: a table of the source database or of another one, a file, or a store of the host.
#pragma once

#include "drivers/drivers.hpp"
#include "options/config.hpp"
#include "sql/row_position.hpp"
#include "support/checkpoint.hpp"

namespace mqb::sqlx {

// Throws bad_config.
void check_checkpoint_store(const config& settings);
bool is_checkpoint_in_source(const config& settings);
// For a checkpoint in the source: throws if the user may not update it. It changes nothing.
void try_cursor_update(const config& settings, connection& source);

// Requires `group`. `source` and `cancellation` must outlive the result. Errors: as for connection.
support::checkpoint open_checkpoint(const support::checkpoint_context& context, const config& settings, connection& source,
                                    support::interrupter& cancellation);

// Serves `mqbridge checkpoint` on a connection of its own.
sdk::checkpoint_reports handle_cursor_checkpoint(const support::checkpoint_context& context, const config& settings,
                                                 sdk::checkpoint_request request);

// Why the position cannot be compared with the column; empty if it can.
std::string cursor_mismatch(connection& database, const table_description& table, const column& cursor, const std::string& position);

}  // namespace mqb::sqlx
