// The metadata by which a mirror follows the rows of a snapshot, and finds that some were lost on the way.
#pragma once

#include <string_view>

namespace mqb::mirror {

// Numbers the rows that have `cdc.pass` from 1. A resumed pass can repeat numbers, but skips none. `rows` of its `end` is the last number.
inline constexpr std::string_view pass_row_key = "cdc.pass_row";
// On a change of a table whose snapshot has unread rows. It may reach the target before the snapshot's row with its key.
inline constexpr std::string_view unread_key = "cdc.snapshot_unfinished";
// On a marker that has passed a step which drops rows on purpose.
inline constexpr std::string_view filtered_key = "mqb.filtered";

}  // namespace mqb::mirror
