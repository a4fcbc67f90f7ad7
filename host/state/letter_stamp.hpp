// The exactly-once stamp of a dead letter. Its layout is that of <mqb/stamp.h>.
#pragma once

#include "host/state/letter.hpp"

#include <string>
#include <string_view>

namespace mqb::state {

inline constexpr std::string_view stamp_key = "mqb.src.stamp";

// "position:" or "id:", and a hash that is the same at each delivery of the message. Empty if the metadata has no valid stamp.
[[nodiscard]] std::string stamp_identity(std::string_view metadata);

[[nodiscard]] bool has_any_stamp(const letter& record);
[[nodiscard]] bool has_position_stamp(const letter& record);

// Marks the letter's stamp as a replay. A letter without a stamp gets an id. So does one that another route sends, whose output may
// know the stamp from a message of its own.
void stamp_for_replay(const letter& record, letter_content& content, bool is_forced, bool is_redirected, std::uint64_t now_ns);

}  // namespace mqb::state
