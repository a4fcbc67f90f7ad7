// Waits until the state server has the files of an instance directory. The protocol is in docs/operate/state.md#files-of-plugins.
#pragma once

#include <mqb/sdk/status.hpp>
#include <mqb/sdk/unique_fd.hpp>

#include <fcntl.h>
#include <sys/file.h>
#include <unistd.h>
#include <cerrno>
#include <chrono>
#include <cstdlib>
#include <filesystem>
#include <string>
#include <system_error>
#include <thread>

namespace mqb::support {

inline bool has_state_uploader(const std::filesystem::path& route_folder) {
    const sdk::unique_fd folder(::open(route_folder.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
    if (!folder && errno != ENOENT && errno != EACCES)
        throw sdk::disconnected("cannot open the state directory: ", std::generic_category().message(errno));
    return folder && ::flock(folder.get(), LOCK_EX | LOCK_NB) != 0 && errno == EWOULDBLOCK;
}

// For an input, between saving a file and a step that cannot be undone. Returns at once if the route's files are only local.
// Threads: one for each route, which may block. Errors: disconnected.
inline void await_state_upload(const std::string& instance_directory) {
    constexpr std::chrono::seconds limit{5};
    constexpr std::chrono::milliseconds pause{10};
    const std::filesystem::path route_folder = std::filesystem::path(instance_directory).parent_path();
    if (!has_state_uploader(route_folder)) return;

    const std::string suffix = ".lock";
    std::string request = route_folder.string() + "/upload-XXXXXX" + suffix;
    const sdk::unique_fd file(::mkostemps(request.data(), static_cast<int>(suffix.size()), O_CLOEXEC));
    if (!file) throw sdk::disconnected("cannot save the route's state: ", std::generic_category().message(errno));
    const auto deadline = std::chrono::steady_clock::now() + limit;
    while (std::chrono::steady_clock::now() < deadline) {
        std::this_thread::sleep_for(pause);
        if (::access(request.c_str(), F_OK) != 0 && errno == ENOENT) return;
    }
    ::unlink(request.c_str());
    throw sdk::disconnected("cannot save the route's state: the state server has not confirmed it within ", limit.count(), " s");
}

}  // namespace mqb::support
