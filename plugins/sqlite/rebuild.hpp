// Replaces a damaged database of queues by a new one with its intact messages.
//
// The steps are ordered so that a crash repeats the rebuild or finishes it, and each loss is reported once:
//   1. The queues' future records, with their losses, are synced to `next_progress`.
//   2. The intact messages are copied into `unfinished`. If the disk has no room for that, they are moved into `moving`: each committed
//      part frees its pages in the damaged database. An interrupted move continues, and keeps the records of step 1.
//   3. The copy is renamed to `rebuilt`.
//   4. The records replace those of the progress file, from where a reader reports the losses.
//   5. The damaged files get the names under which they are kept, and the copy takes their place.
// Both functions need the lock of the progress file.
#pragma once

#include "progress_file.hpp"

#include <mqb/sdk/host.hpp>

namespace mqb::sqlite {

// Throws retry_later if the disk has no room even for a move, or a file cannot be opened.
void rebuild_queues(const queue_config& settings, progress_file& progress, std::string_view cause, sdk::host_ref host);

// Steps 4 and 5. Returns the name of the damaged database, or else of its log, or nothing if there was neither.
std::string install_rebuilt(const queue_paths& paths, progress_file& progress);

}  // namespace mqb::sqlite
