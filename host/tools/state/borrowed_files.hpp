// A temporary copy of the files that a route has on the state server, for a command that may run beside that route.
#pragma once

#include "host/state/route_file_copy.hpp"
#include "host/state/state_directory.hpp"

namespace mqb::host {

// Errors: checkpoint_error.
class borrowed_files {
public:
    // `local` is the route's part of the state directory, which is used as long as the server has no files, as a host would.
    borrowed_files(state::state_server& server, std::string route, const std::filesystem::path& local);

    [[nodiscard]] bool is_from_server() const noexcept { return is_from_server_; }
    // Within the temporary copy.
    [[nodiscard]] std::string instance_directory(std::string_view endpoint) const;
    // Replaces the temporary path in a message with the place on the server.
    [[nodiscard]] std::string with_server_place(std::string text) const;
    void save();

private:
    struct scratch_folder {
        scratch_folder();
        scratch_folder(const scratch_folder&) = delete;
        scratch_folder& operator=(const scratch_folder&) = delete;
        ~scratch_folder();
        std::string path;
    };

    const std::string route_;
    const scratch_folder scratch_;
    const state::state_directory directory_;
    const std::string folder_;
    std::unique_ptr<state::route_file_copy> copy_;
    bool is_from_server_ = false;
};

}  // namespace mqb::host
