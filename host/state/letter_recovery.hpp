// Rebuilds a store of dead letters that is damaged or has lost its last writes.
#pragma once

#include "host/state/database.hpp"

namespace mqb::state {

inline constexpr std::uintmax_t max_checked_letters_size = 256 << 20;  // a larger store is not read whole when it is opened

// After a commit. SQLite takes a damaged log for a shorter one and an empty file for a new one, so only this record shows their loss.
void record_last_letter(database& store);

// Needs the lock of the state directory. Returns a warning, or nothing if it has left the store as it is.
[[nodiscard]] std::string recover_letters(const std::filesystem::path& file);

}  // namespace mqb::state
