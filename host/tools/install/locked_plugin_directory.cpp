#include "host/tools/install/locked_plugin_directory.hpp"

#include "host/loading/discovery.hpp"
#include "host/loading/plugin_checksum.hpp"
#include "host/tools/install/unpacking.hpp"

#include <fcntl.h>
#include <sys/file.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <ranges>
#include <system_error>

namespace mqb::host {

namespace {

namespace fs = std::filesystem;

// Its name makes the checksum cover all of it.
constexpr const char* staging_name = "mqbridge-plugin-staged";

bool is_present(const fs::path& path) { return fs::exists(fs::symlink_status(path)); }

bool has_same_checksum(const fs::path& one, const fs::path& other) {
    const core::result<std::string> first = loading::plugin_checksum(one);
    const core::result<std::string> second = loading::plugin_checksum(other);
    return first && second && *first == *second;
}

// See keep_installed_files.
bool is_kept_by_a_host(const fs::path& version) {
    const unique_fd directory{::open(version.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC)};
    return directory.get() >= 0 && ::flock(directory.get(), LOCK_EX | LOCK_NB) != 0 && errno == EWOULDBLOCK;
}

// Unlike rename, it replaces a directory that has files. That is then at `source`.
void replace_directory(const fs::path& source, const fs::path& directory) {
    if (::renameat2(AT_FDCWD, source.c_str(), AT_FDCWD, directory.c_str(), RENAME_EXCHANGE) != 0)
        throw std::system_error{errno, std::generic_category(), "remove " + directory.string() + ", which cannot be replaced in one step"};
}

}  // namespace

locked_plugin_directory::locked_plugin_directory(const fs::path& directory)
    : directory_(fs::absolute(directory)), versions_(directory_ / ".archives"), work_(versions_ / "incomplete") {
    create_missing(directory_);
    const int lock = lock_.emplace(::open(directory_.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC)).get();
    if (lock < 0) throw std::system_error{errno, std::generic_category(), directory_.string()};
    ::flock(lock, LOCK_EX);  // NFS cannot lock a directory
}

locked_plugin_directory::~locked_plugin_directory() {
    std::error_code ignored;
    fs::remove_all(work_, ignored);
    for (const fs::path& directory : std::views::reverse(created_)) fs::remove(directory, ignored);  // only if it is empty
}

void locked_plugin_directory::create_missing(const fs::path& directory) {
    if (fs::exists(directory)) return;
    create_missing(directory.parent_path());
    if (fs::create_directory(directory)) created_.push_back(directory);
}

fs::path locked_plugin_directory::make_staging() {
    create_missing(versions_);
    fs::remove_all(work_);  // of an installation that was killed
    fs::create_directories(work_ / staging_name);
    return work_ / staging_name;
}

fs::path locked_plugin_directory::link_of(const std::string& plugin) const {
    return directory_ / (std::string{loading::archive_directory_prefix} + plugin);
}

bool locked_plugin_directory::select_staged(const std::string& plugin, const std::string& archive_sum, const fs::path& main_file) {
    const fs::path link = link_of(plugin);
    const std::string prefix = link.filename().string() + '.';
    const fs::path version = versions_ / (prefix + archive_sum.substr(0, 16));
    const fs::path staging = work_ / staging_name;
    std::error_code no_link;
    const fs::path previous = versions_ / fs::read_symlink(link, no_link).filename();

    const bool is_intact = has_same_checksum(version / main_file, staging / main_file);
    if (is_intact && previous == version) return false;
    if (!is_present(version))
        fs::rename(staging, version);
    else if (!is_intact)
        replace_directory(staging, version);
    flush_to_disk(versions_);

    const fs::path new_link = work_ / "link";
    fs::create_symlink(versions_.filename() / version.filename(), new_link);
    if (fs::is_directory(fs::symlink_status(link))) {
        // It was unpacked by hand, and may have files that the user has added.
        const fs::path unpacked = versions_ / (prefix + "unpacked");
        fs::remove_all(unpacked);
        replace_directory(new_link, link);
        fs::rename(new_link, unpacked);
        remove_versions(prefix, {version, unpacked});
    } else {
        fs::rename(new_link, link);
        if (previous != version) remove_versions(prefix, {version, previous});
    }
    flush_to_disk(directory_);
    return true;
}

void locked_plugin_directory::remove_versions(const std::string& prefix, const std::vector<fs::path>& kept) const {
    std::error_code ignored;
    for (const fs::directory_entry& entry : fs::directory_iterator{versions_}) {
        const bool is_older = entry.path().filename().native().starts_with(prefix) && !std::ranges::contains(kept, entry.path());
        if (is_older && !is_kept_by_a_host(entry.path())) fs::remove_all(entry.path(), ignored);
    }
}

}  // namespace mqb::host
