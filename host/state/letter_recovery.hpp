// Rebuilds a store of dead letters that is damaged or has lost its last writes.
#pragma once

#include "host/state/database.hpp"

namespace mqb::state {

inline constexpr std::uintmax_t max_checked_letters_size = 256 << 20;  // a larger store is not read whole when it is opened
inline constexpr const char* rebuilding_extension = ".rebuilding";     // of the copy, until it is complete

// After a commit. SQLite takes a damaged log for a shorter one and an empty file for a new one, so only this record shows their loss.
void record_last_letter(database& store);

// Needs the lock of the state directory. Returns a warning, or nothing if it has found no damage.
// The damaged store stays in place until its copy is complete, so the next call repeats or finishes an interrupted one.
[[nodiscard]] std::string recover_letters(const std::filesystem::path& file);

// Success if recover_letters has found the store sound in this process. A failure if any process has left its recovery unfinished, because a
// write would destroy what remains, or be replaced by the copy.
[[nodiscard]] std::optional<core::result<void>> verdict_of_recovery(const std::filesystem::path& file);

}  // namespace mqb::state
