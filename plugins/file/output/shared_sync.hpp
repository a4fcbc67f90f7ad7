// Brings everything that an output has written since its last commit to the disk in one step, so that several batches share a sync.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <unordered_set>
#include <vector>

#include "output_file.hpp"

namespace mqb::file {

// After a failed sync, the system may have dropped what it could not write, and a later one that succeeds says nothing about that.
// So a failure stays until commit() has reported it, and the files are closed then. Threads: one at a time.
class shared_sync {
public:
    struct failure {
        std::string text;
        bool is_rolled_back = false;  // nothing that was written since the last commit is in a file
    };

    // A bound for path_count(), at which a sync is due.
    static constexpr std::size_t max_paths = 8192;

    // The file stays open until it is released or committed.
    void add(output_file& file);
    // A file that is opened again for the sync. It takes the place of an earlier file of that path.
    void add_closed(const std::string& path, const output_claim::file_id& id) { closed_files_[path] = id; }
    // The directory entry of this file, which may be new.
    void add_name(const std::string& path);
    // The names of the directories that this path lacks. Call it before they are created.
    void add_missing_parents(const std::string& path);
    // How many closed files and directories wait for the commit.
    std::size_t path_count() const noexcept { return closed_files_.size() + names_.size(); }
    // Before a file is closed. It syncs the other files too, because those are probably closed next.
    void release(output_file& file);
    // The same for a file that keeps its path. Its sync waits for the commit.
    void defer(output_file& file);
    // `rolls_back`: nothing since the last commit is acknowledged, so a failure may cut it from the files.
    std::optional<failure> commit(bool rolls_back);

private:
    void sync_all();
    void sync_closed_files();
    void sync_names();
    void forget(output_file& file);
    void check(int error, const std::string& path);

    std::vector<output_file*> files_;
    std::unordered_set<const output_file*> members_;  // the same
    std::map<std::string, output_claim::file_id> closed_files_;
    std::map<std::string, std::string> names_;  // a file in each directory
    std::string error_;
    bool has_released_ = false;  // some of what was written can no longer be rolled back
};

}  // namespace mqb::file
