#include "shared_sync.hpp"

#include <algorithm>
#include <atomic>
#include <cerrno>
#include <filesystem>
#include <functional>
#include <ranges>
#include <set>
#include <system_error>
#include <thread>
#include <utility>

#include <fcntl.h>
#include <unistd.h>

#include <mqb/base/files.hpp>
#include <mqb/sdk/text.hpp>
#include <mqb/sdk/thread.hpp>
#include <mqb/sdk/unique_fd.hpp>

namespace mqb::file {
namespace {

// Returns the results of sync(0) to sync(count - 1). The kernel combines the cache flushes of calls that wait at the same time, which
// makes hundreds of them more than ten times as fast.
std::vector<int> run_together(std::size_t count, const std::function<int(std::size_t)>& sync) {
    constexpr std::size_t max_helpers = 15, calls_per_helper = 3;
    std::vector<int> errors(count);
    std::atomic<std::size_t> next{0};
    const auto work = [&] {
        for (std::size_t i = next++; i < count; i = next++) errors[i] = sync(i);
    };
    std::vector<std::thread> helpers;
    helpers.reserve(max_helpers);
    try {
        while (helpers.size() < std::min(max_helpers, count / calls_per_helper)) helpers.push_back(sdk::start_thread(work));
    } catch (const std::exception&) {  // fewer threads only take longer
    }
    work();
    for (std::thread& helper : helpers) helper.join();
    return errors;
}

// A directory that may not be read cannot be synchronised, and one that is gone need not be.
int sync_name(const std::string& path) noexcept try {
    const int error = base::sync_directory_of(path);
    return error == EACCES || error == ENOENT ? 0 : error;
} catch (const std::bad_alloc&) { return ENOMEM; }

constexpr int out_of_reach = -1;  // no errno

int sync_closed_file(const std::string& path, const output_claim::file_id& id) noexcept {
    const sdk::unique_fd file(::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK));
    if (!file || output_claim::id_of(file.get()) != id) return out_of_reach;
    return ::fdatasync(file.get()) == 0 ? 0 : errno;
}

// Through the nearest directory that can be opened.
int sync_file_system_of(std::filesystem::path path) {
    for (;;) {
        path = path.parent_path();
        const sdk::unique_fd directory(::open(path.empty() ? "." : path.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
        if (directory) return ::syncfs(directory.get()) == 0 ? 0 : errno;
        if (!path.has_relative_path()) return errno;
    }
}

}  // namespace

void shared_sync::add(output_file& file) {
    if (!members_.insert(&file).second) return;
    files_.push_back(&file);
    const auto earlier = closed_files_.find(file.path());
    if (earlier != closed_files_.end() && earlier->second == file.id()) closed_files_.erase(earlier);
}

void shared_sync::add_name(const std::string& path) {
    std::error_code unknown;
    const std::filesystem::path meant = std::filesystem::is_symlink(path, unknown) ? std::filesystem::canonical(path, unknown) : "";
    const std::filesystem::path name = meant.empty() ? std::filesystem::path(path) : meant;
    names_.try_emplace(name.parent_path().string(), name.string());
}

void shared_sync::add_missing_parents(const std::string& path) {
    std::error_code unknown;
    std::filesystem::path directory = std::filesystem::path(path).parent_path();
    for (; directory.has_relative_path() && !std::filesystem::exists(directory, unknown); directory = directory.parent_path())
        add_name(directory.string());
}

void shared_sync::release(output_file& file) {
    if (!members_.contains(&file)) return;
    sync_all();
    forget(file);
}

void shared_sync::defer(output_file& file) {
    if (!members_.contains(&file)) return;
    if (path_count() >= max_paths || closed_files_.contains(file.path())) return release(file);
    add_closed(file.path(), file.id());
    forget(file);
}

void shared_sync::forget(output_file& file) {
    has_released_ = true;
    members_.erase(&file);
    std::erase(files_, &file);
}

std::optional<shared_sync::failure> shared_sync::commit(bool rolls_back) {
    sync_all();
    const bool has_released = std::exchange(has_released_, false);
    if (error_.empty()) return std::nullopt;
    failure result{std::exchange(error_, {}), rolls_back && !has_released};
    for (output_file* const file : std::exchange(files_, {})) {
        if (rolls_back && !file->take_back_unsynced()) result.is_rolled_back = false;
        file->close();
    }
    members_.clear();
    closed_files_.clear();
    return result;
}

// All files are written out first, so that one commit of the file system's journal covers them.
void shared_sync::sync_all() {
    if (!error_.empty()) return;
    if (files_.size() > 1)
        for (output_file* const file : files_) file->start_writeback();
    const std::vector<int> of_files = run_together(files_.size(), [this](std::size_t i) { return files_[i]->sync(); });
    for (std::size_t i = 0; i < files_.size(); ++i) check(of_files[i], files_[i]->path());
    if (error_.empty()) sync_closed_files();
    if (error_.empty()) sync_names();
    if (!error_.empty()) return;
    for (output_file* const file : files_) file->mark_synced();
    files_.clear();
    members_.clear();
    closed_files_.clear();
    names_.clear();
}

// A file that has been moved away, or cannot be opened, is synchronised with its whole file system.
void shared_sync::sync_closed_files() {
    const auto files = std::ranges::to<std::vector>(closed_files_);
    const auto sync = [&files](std::size_t i) { return sync_closed_file(files[i].first, files[i].second); };
    const std::vector<int> errors = run_together(files.size(), sync);
    std::set<std::uint64_t> synced_devices;
    for (std::size_t i = 0; i < files.size(); ++i) {
        const auto& [path, id] = files[i];
        if (errors[i] != out_of_reach)
            check(errors[i], path);
        else if (synced_devices.insert(id.device).second)
            check(sync_file_system_of(path), path);
    }
}

void shared_sync::sync_names() {
    const auto names = std::ranges::to<std::vector>(std::views::values(names_));
    const std::vector<int> errors = run_together(names.size(), [&names](std::size_t i) { return sync_name(names[i]); });
    for (std::size_t i = 0; i < names.size(); ++i) check(errors[i], names[i]);
}

void shared_sync::check(int error, const std::string& path) {
    if (error != 0 && error_.empty())
        error_ = sdk::join("cannot synchronise file target '", path, "': ", std::generic_category().message(error));
}

}  // namespace mqb::file
