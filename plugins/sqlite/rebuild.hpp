// Replaces a damaged database of queues by a new one with its intact messages.
//
// The steps are ordered so that a crash repeats the rebuild or finishes it, and no loss goes unreported:
//   1. The intact messages are copied into `unfinished`.
//   2. Each queue's loss is synced to the progress file, from where a reader reports it.
//   3. The copy is renamed to `rebuilt`.
//   4. The damaged files get the names under which they are kept, and the copy takes their place.
// Both functions need the lock of the progress file.
#pragma once

#include "progress_file.hpp"

#include <mqb/sdk/host.hpp>

namespace mqb::sqlite {

// Throws retry_later if the disk has no room for the copy.
void rebuild_queues(const queue_config& settings, progress_file& progress, std::string_view cause, sdk::host_ref host);

// Step 4. Returns the name of the damaged database, or nothing if there was neither it nor a log.
std::string install_rebuilt(const queue_paths& paths);

}  // namespace mqb::sqlite
