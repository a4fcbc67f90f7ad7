#include "idle_wait.hpp"

#include <filesystem>

#include "volume.hpp"

namespace mqb::file {
namespace {

// A link can be pointed elsewhere without an event on its former target.
bool passes_symbolic_link(std::filesystem::path path) {
    std::error_code error;
    for (; path.has_relative_path(); path = path.parent_path())
        if (std::filesystem::is_symlink(path, error)) return true;
    return false;
}

}  // namespace

sdk::status idle_wait::answer(sdk::receive_call& call, const input_file& file, const std::string& path) {
    constexpr std::uint64_t min_empty_polls = 100;
    constexpr std::chrono::seconds min_idle_time{5};
    const auto now = std::chrono::steady_clock::now();
    if (empty_polls_ == 0) idle_since_ = now;
    ++empty_polls_;
    if (empty_polls_ < min_empty_polls || now - idle_since_ < min_idle_time) return call.nothing_now();
    const bool reports_changes = is_local_volume(volume_type_of(file.descriptor())) && !passes_symbolic_link(path);
    if (reports_changes && watcher_->hold(this, call, file, path)) return sdk::status::pending;
    note_activity();
    return call.nothing_now();
}

}  // namespace mqb::file
