#include "target_files.hpp"

#include <algorithm>
#include <atomic>
#include <cerrno>
#include <system_error>
#include <utility>

#include <sys/resource.h>

#include <mqb/sdk/context.hpp>
#include <mqb/sdk/status.hpp>

#include "small_file.hpp"

namespace mqb::file {
namespace {

// Of all templated outputs of the process.
std::atomic<std::size_t> open_target_count{0};

}  // namespace

target_files::~target_files() { open_target_count -= all_.size(); }

// A file takes two descriptors, and all outputs together take a quarter of the process's. A compressor takes much memory.
std::size_t target_files::update_limit() {
    constexpr std::size_t min_files = 16, max_files = 4096, max_compressed_files = 256, descriptors_per_allowed_file = 8;
    if (config_.max_open_files) return limit_ = *config_.max_open_files;
    rlimit descriptors{};
    ::getrlimit(RLIMIT_NOFILE, &descriptors);
    const std::size_t allowed = descriptors.rlim_cur / descriptors_per_allowed_file;
    const std::size_t of_others = open_target_count - all_.size();
    const bool is_compressed = config_.packed().compression != codec::compression::none;
    return limit_ = std::clamp(allowed - std::min(allowed, of_others), min_files, is_compressed ? max_compressed_files : max_files);
}

publisher& target_files::open(const std::string& path) {
    if (publisher* known = find(path)) {
        if (!known->is_open()) make_folders(path);  // they may have been moved away
        return *known;
    }
    while (all_.size() >= limit_) close(std::prev(all_.end()));
    config chosen = config_;
    chosen.path = path;
    chosen.path.number.reset();
    make_folders(path);
    mqb_create raw{};
    raw.call.struct_size = sizeof raw;
    raw.host = host_;
    auto made = std::make_unique<publisher>(sdk::context(raw), std::move(chosen), syncs_);
    made->note_siblings();
    made->connect();
    all_.push_front({path, std::move(made)});
    ++open_target_count;
    by_path_.emplace(all_.front().path, all_.begin());
    return *all_.front().by;
}

publisher* target_files::find(const std::string& path) {
    const auto at = by_path_.find(path);
    if (at == by_path_.end()) return nullptr;
    all_.splice(all_.begin(), all_, at->second);
    return all_.front().by.get();
}

void target_files::drop(const std::string& path) {
    const auto at = by_path_.find(path);
    if (at != by_path_.end()) close(at->second);
}

void target_files::close(std::list<open_file>::iterator file) {
    by_path_.erase(file->path);
    all_.erase(file);
    --open_target_count;
}

std::string target_files::drop_unsynced() {
    std::string first;
    if (!syncs_.periodic.has_errors()) return first;
    for (auto file = all_.begin(); file != all_.end();) {
        std::string why = file->by->unsynced();
        const auto next = std::next(file);
        if (!why.empty()) {
            if (first.empty()) first = std::move(why);
            close(file);
        }
        file = next;
    }
    return first;
}

// What can never be made shows when the file is opened. A folder that is new is brought to the disk with the one that it is in, or is not
// there.
void target_files::make_folders(const std::string& path) const {
    const bool syncs_at_end = config_.fsync == fsync_mode::at_end;
    if (syncs_at_end) syncs_.shared.add_missing_parents(path);
    const auto result =
        files::create_parents(path, config_.syncs() && !syncs_at_end ? files::flushing::if_permitted : files::flushing::off);
    if (files::may_pass(result.error))
        throw sdk::retry_later("the directory '", result.directory, "' of file target '", path,
                               "' cannot be created: ", std::generic_category().message(result.error));
}

}  // namespace mqb::file
