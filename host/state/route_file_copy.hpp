// Copies a route's part of the state directory to and from a table of the state server.
#pragma once

#include "host/state/state_server.hpp"

#include <filesystem>

namespace mqb::state {

[[nodiscard]] std::string route_files_table(std::string_view route);

// The table has one entry for each block of each file, under "PATH\0NUMBER", and an entry "\0" that outlives the last file.
// Files that belong to one host are neither copied nor removed: see docs/operate/state.md#files-of-plugins.
// Threads: one at a time, which may block. Failures: those of the server, and `retry` for the file system.
class route_file_copy {
public:
    // `directory` is instances/ROUTE.
    route_file_copy(state_server& server, std::filesystem::path directory, std::string_view route, fence held = {});

    // Makes the directory equal to the table. Returns false, and changes nothing, if the route has never saved a file there.
    [[nodiscard]] core::result<bool> download();
    // Makes the table equal to the directory, in one transaction. It needs the server only if a file has changed since the last call.
    [[nodiscard]] core::result<void> upload();
    // For a route that starts although download() has failed. If the directory is empty, the input may skip past a position that the
    // table holds. upload() then refuses to replace an existing table, with `bad_config`.
    void start_without_download();

    [[nodiscard]] const std::filesystem::path& directory() const noexcept { return directory_; }

private:
    struct file_content {
        std::string bytes;
        std::int64_t settled_time_ns = 0;  // its change time, once no further write can get the same one; otherwise 0
    };
    using file_map = std::map<std::string, std::shared_ptr<const file_content>>;

    [[nodiscard]] core::result<void> require_no_unread_table();
    [[nodiscard]] file_map read_directory() const;
    [[nodiscard]] std::vector<server_operation> changes(const file_map& before, const file_map& after) const;

    state_server& server_;
    std::filesystem::path directory_;
    std::string table_;
    fence held_;
    file_map saved_;                        // what the table holds at `version_`
    std::optional<std::uint64_t> version_;  // of the entry "\0"; unset: the next upload replaces the whole table
    bool is_in_doubt_ = false;              // an upload has failed, and may have taken effect
    bool may_have_unread_table_ = false;
    bool has_unread_table_ = false;
};

}  // namespace mqb::state
