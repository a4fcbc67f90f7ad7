// Keeps a mirror from running backwards: a capture says which of its tables are copies, and an output refuses to write their originals.
#pragma once

#include "connection.hpp"

#include <map>

namespace mqb::sqlx {

inline constexpr std::string_view mirror_table_name = "mqb_mirror_positions";
// In the column `source` of that table, these precede the output's path.
inline constexpr std::string_view cut_over_label = "cut-over ";
inline constexpr std::string_view table_state_label = "table-state ";

// Only on the messages of a table that a mirror fills: a JSON array with the `route`, the `origin` and the `table` of each original.
inline constexpr std::string_view mirror_of_key = "cdc.mirror_of";

// The values of mirror_of_key, by table_id::text().
using mirrored_copies = std::map<std::string, std::string>;

// It leaves out mirrors that were cut over, and those whose positions the user may not read. Errors: a lost connection.
mirrored_copies read_mirrored_copies(connection& source);
// Why the copy with this mirror_of_key must not be written to `table`. Empty if it may. Errors: rejected for a malformed value.
std::string direction_refusal(connection& target, const table_id& table, std::string_view mirror_of);

}  // namespace mqb::sqlx
