#include "shared_sync.hpp"

#include <algorithm>
#include <atomic>
#include <cerrno>
#include <filesystem>
#include <functional>
#include <system_error>
#include <thread>
#include <utility>

#include <mqb/base/files.hpp>
#include <mqb/sdk/text.hpp>
#include <mqb/sdk/thread.hpp>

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

}  // namespace

void shared_sync::add(output_file& file) {
    if (members_.insert(&file).second) files_.push_back(&file);
}

void shared_sync::add_name(const std::string& path) {
    std::error_code unknown;
    const std::filesystem::path meant = std::filesystem::is_symlink(path, unknown) ? std::filesystem::canonical(path, unknown) : "";
    const std::filesystem::path name = meant.empty() ? std::filesystem::path(path) : meant;
    names_.try_emplace(name.parent_path().string(), name.string());
}

void shared_sync::release(output_file& file) {
    if (!members_.contains(&file)) return;
    has_released_ = true;
    sync_all();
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
    return result;
}

// All files are written out first, so that one commit of the file system's journal covers them.
void shared_sync::sync_all() {
    if (!error_.empty()) return;
    if (files_.size() > 1)
        for (output_file* const file : files_) file->start_writeback();
    const std::vector<int> of_files = run_together(files_.size(), [this](std::size_t i) { return files_[i]->sync(); });
    for (std::size_t i = 0; i < files_.size(); ++i) check(of_files[i], files_[i]->path());
    if (!error_.empty()) return;

    std::vector<std::string> names;
    for (const auto& [directory, name] : names_) names.push_back(name);
    const std::vector<int> of_names = run_together(names.size(), [&names](std::size_t i) { return sync_name(names[i]); });
    for (std::size_t i = 0; i < names.size(); ++i) check(of_names[i], names[i]);
    if (!error_.empty()) return;
    for (output_file* const file : files_) file->mark_synced();
    files_.clear();
    members_.clear();
    names_.clear();
}

void shared_sync::check(int error, const std::string& path) {
    if (error != 0 && error_.empty())
        error_ = sdk::join("cannot synchronise file target '", path, "': ", std::generic_category().message(error));
}

}  // namespace mqb::file
