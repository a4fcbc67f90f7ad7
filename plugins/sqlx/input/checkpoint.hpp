// Where a cursor is saved: a table of the source database or of another one, a file, or a store of the host.
#pragma once

#include "drivers/drivers.hpp"
#include "options/config.hpp"
#include "sql/row_position.hpp"
#include "support/checkpoint.hpp"

namespace mqb::sqlx {

// What a checkpoint holds. Its text is the position, after `nulls:N,` if that number is not 0.
struct saved_cursor {
    std::string position;
    std::int64_t null_rows = 0;  // the rows without a cursor value that were read, or reported as missed

    static saved_cursor parse(std::string_view text);
    [[nodiscard]] std::string text() const;
};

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
