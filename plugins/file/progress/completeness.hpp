// Decides whether the writer of a file has finished, from the evidence about its writers and the time since its last change.
#pragma once

#include <functional>

#include "progress_table.hpp"
#include "tracking_rules.hpp"

namespace mqb::file {

// It is called only if the time alone does not decide.
using writer_query = std::function<writer_state()>;

// Whether reading may begin.
bool is_ready(const tracked_file& entry, const tracking_rules& rules, moment now, const writer_query& writers);

enum class ending {
    open,      // the last record may still grow
    closing,   // the same, but a drain waits, because that is decided in a moment
    idle,      // a record of several lines gets no further line
    finished,  // the last record needs no delimiter
};

// `is_superseded`: new data goes to another file.
ending ending_of(const tracked_file& entry, bool is_superseded, const tracking_rules& rules, moment now, const writer_query& writers);

// Whether nothing more is expected in a file that has lost its name.
bool is_abandoned(const tracked_file& entry, const tracking_rules& rules, moment now, const writer_query& writers);

// Whether the next file should wait, because a writer may still be changing over from this rotated one.
bool is_changing_over(const tracked_file& entry, moment now, const writer_query& writers);

}  // namespace mqb::file
