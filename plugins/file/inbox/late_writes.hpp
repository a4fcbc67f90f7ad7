// Reports writes to files that were already deleted or moved, for files whose open writers the kernel does not reveal.
#pragma once

#include <deque>

#include <mqb/sdk/unique_fd.hpp>

#include "file_listing.hpp"

namespace mqb::file::whole {

// The kernel keeps the watch of a deleted file until its last descriptor is closed, so a writer's pause may have any length.
// Moved files are compared instead, which also shows the writes of other machines.
class late_writes {
public:
    explicit late_writes(sdk::host_ref host) : host_(host) {}

    // Before the last comparison of a file that is to be deleted. Returns the watch, or -1 if the content has another name.
    // Throws sdk::failure.
    int watch(const std::string& current_path, const std::string& listed_path);
    // For a file that was not deleted after all.
    void cancel(int watch_id);
    void add_moved(listed_file moved);
    void report();

private:
    struct deleted_file {
        std::string path;
        bool is_reported = false;
    };

    void read_events();

    const sdk::host_ref host_;
    sdk::unique_fd events_;
    std::map<int, deleted_file> deleted_;  // by watch
    std::deque<listed_file> moved_;
};

}  // namespace mqb::file::whole
