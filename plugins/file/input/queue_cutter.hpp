// Removes the acknowledged records from the front of a file that is used as a queue.
#pragma once

#include "input_plan.hpp"
#include "open_file.hpp"
#include "progress/file_tracker.hpp"

namespace mqb::file {

// A cut makes a new file. The entry moves there, and its positions fall by the bytes that were removed. Threads: one at a time.
class queue_cutter {
public:
    // The references must outlive it.
    queue_cutter(sdk::host_ref host, const config& settings, file_tracker& tracker) : host_(host), settings_(settings), tracker_(tracker) {}

    // For a file that was just opened. Other readers in this process then leave its unread records.
    void join(open_file& file, const tracked_file& entry);
    void note_settled(open_file& file, std::uint64_t position);
    // While the reader has nothing to do.
    void maintain(open_file& file);
    // Returns true if another reader or this one has cut the file since the last call.
    bool follow_cut(open_file& file);
    // At the stop. Returns true if the file has no acknowledged record left.
    bool finish(open_file& file);

private:
    void cut(open_file& file, shared_front::when eagerness);
    void take_late_bytes(open_file& file);
    [[nodiscard]] std::uint64_t header_size(int descriptor) const;

    sdk::host_ref host_;
    const config& settings_;
    file_tracker& tracker_;
    std::uint64_t next_idle_cut_ = 0, no_cut_before_ = 0;
};

}  // namespace mqb::file
