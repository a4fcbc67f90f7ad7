#include "removal.hpp"

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <filesystem>

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include "file_name.hpp"
#include "input/open_file.hpp"
#include "input/path_pattern.hpp"
#include "input/volume.hpp"
#include "input/writer_evidence.hpp"
#include "small_file.hpp"
#include "whole/file_bytes.hpp"

namespace mqb::file {
namespace {

// Also the name of the directory that hides a file whose name has no room for a suffix.
constexpr std::string_view taken_suffix = ".mqb-taken";

// A file that is already gone is no error.
void check_removal(int error, const std::string& path) {
    if (error == 0 || error == ENOENT) return;
    const sdk::status status = files::may_pass(error) ? sdk::status::retry : sdk::status::bad_config;
    throw sdk::failure(status, sdk::join("cannot delete or move '", path, "': ", std::generic_category().message(error)));
}

std::string sibling_path(const std::string& path, std::string_view name) { return sdk::join(path.substr(0, path.rfind('/') + 1), name); }

std::string directories_of(const std::string& pattern) { return pattern.ends_with("**") ? pattern + '/' : sibling_path(pattern, ""); }

// Returns 0 or errno.
int rename_over(const std::string& old_path, const std::string& new_path) {
    return std::rename(old_path.c_str(), new_path.c_str()) == 0 ? 0 : errno;
}

// Returns 0 or errno. If the name is in use, `new_path` gets a number before its extension.
int rename_to_free_name(const std::string& old_path, std::string& new_path, std::uint64_t number) {
    constexpr std::size_t max_stem = 200;
    const std::string name = new_path.substr(new_path.rfind('/') + 1);
    const auto [stem, extension] = split(name);
    for (;; ++number) {
        if (const int error = files::rename_to_new(old_path, new_path, files::new_name::contested); error != EEXIST) return error;
        new_path = sibling_path(new_path, sdk::join(stem.substr(0, max_stem), '-', number, extension));
    }
}

// Opening also makes NFS refresh the size and the time.
writer_state find_writer_at(const std::string& path) {
    const sdk::unique_fd descriptor(::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK));
    return descriptor ? ask_kernel_for_writers(descriptor.get()) : writer_state::unknown;
}

void prepare_archive(std::string_view option, const std::string& archive, const std::string& pattern) {
    whole::check_write(whole::create_parents(archive + '/', true), archive);
    if (!std::filesystem::is_directory(archive)) throw sdk::bad_config(option, ": '", archive, "' is not a directory");
    if (::eaccess(archive.c_str(), W_OK) != 0) whole::check_write(errno, archive);
    const std::string inbox = pattern_folder(pattern);
    if (look_at_path(inbox).value_or(file_look{}).device != look_at_path(archive).value_or(file_look{}).device)
        throw sdk::bad_config(option, ": '", archive, "' must be on the same file system as '", inbox, "'");
    // Linux never renames ".", but it first compares the mounts.
    if (rename_over(inbox + "/.", archive + "/.") == EXDEV)
        throw sdk::bad_config(option, ": '", archive, "' and '", inbox, "' are separate mounts; mount one directory that contains both");
}

}  // namespace

bool is_found_at(const listed_file& delivered, const std::string& path) {
    const file_look look = look_at_path(path).value_or(file_look{});
    return is_same_inode(delivered.id, id_of(look)) && delivered.size == look.size && delivered.changed == look.changed;
}

std::string check_remote_delete(const config& settings, std::uint32_t volume_type) {
    if (settings.move_to || settings.done_marker || !is_remote_volume(volume_type)) return {};
    std::string text = sdk::join("delete: '", settings.path, "' is on a network file system, where a file can be deleted unnoticed ",
                                 "while its writer pauses for longer than `stable_for`; use `move_to`");
    if (!settings.stable_for_ms) throw sdk::bad_config(text, ", or set `stable_for`");
    return text;
}

void file_remover::recover_all(bool drains) const {
    const std::string taken_files = sdk::join(directories_of(settings_.path_text()), ".*", taken_suffix.substr(1));
    for (const std::string& taken : matching_paths(taken_files, drains)) recover(taken);
}

void file_remover::prepare() const {
    const std::string& pattern = settings_.path_text();
    if (!is_pattern(directories_of(pattern) + "name")) {
        const std::string inbox = pattern_folder(pattern);
        if (::eaccess(inbox.c_str(), W_OK) != 0) whole::check_write(errno, inbox);
    }
    if (settings_.move_to) prepare_archive("move_to", *settings_.move_to, pattern);
    if (settings_.failed_to) prepare_archive("failed_to", *settings_.failed_to, pattern);
    const std::string warning = check_remote_delete(settings_, volume_type_at(pattern_folder(pattern)));
    if (!warning.empty()) host_.warning(warning);
}

void file_remover::recover(const std::string& taken) const {
    const std::string name = taken.substr(taken.rfind('/') + 1);
    if (name == taken_suffix) {
        for (const auto& entry : std::filesystem::directory_iterator(taken))
            restore(entry.path().string(), sibling_path(taken, entry.path().filename().string()));
        ::rmdir(taken.c_str());
    } else if (name.ends_with(taken_suffix)) {
        restore(taken, sibling_path(taken, name.substr(1, name.size() - 1 - taken_suffix.size())));
    }
}

// A producer may have used the name only because it was free, so the hidden file does not count as replaced.
void file_remover::restore(const std::string& taken, const std::string& path) const {
    int error = files::rename_to_new(taken, path, files::new_name::contested);
    if (error == EEXIST) {
        const std::string kept = sibling_path(path, sdk::join(".mqb-kept-", host_.wall()));
        error = files::rename_to_new(taken, kept, files::new_name::contested);
        if (error == 0) host_.warning("an earlier '", path, "' may be undelivered, and is kept as '", kept, "'; rename it to deliver it");
    }
    check_removal(error, taken);
}

std::optional<std::string> file_remover::dispose_of(const std::string& taken, const listed_file& delivered,
                                                    const std::optional<std::string>& directory) const {
    if (find_writer_at(taken) == writer_state::present) return std::nullopt;
    std::string new_path = directory ? sdk::join(*directory, '/', settings_.relative_name(delivered.path)) : "";
    if (directory) whole::check_write(whole::create_parents(new_path, true), new_path);
    if (!is_found_at(delivered, taken)) return std::nullopt;
    const int error = directory ? rename_to_free_name(taken, new_path, host_.wall() / 1'000'000) : ::unlink(taken.c_str()) == 0 ? 0 : errno;
    check_removal(error, delivered.path);
    return error == 0 ? std::optional(new_path) : std::nullopt;
}

std::optional<std::string> file_remover::remove(const listed_file& delivered, const std::optional<std::string>& directory) const {
    const std::string& path = delivered.path;
    if (!is_found_at(delivered, path)) return std::nullopt;
    const std::string hiding_place = sibling_path(path, taken_suffix);
    std::string taken = whole::hidden_beside(path, taken_suffix);
    int error = rename_over(path, taken);
    const bool needs_directory = error == ENAMETOOLONG;
    if (needs_directory) {
        if (::mkdir(hiding_place.c_str(), 0777) != 0 && errno != EEXIST) check_removal(errno, path);
        taken = sdk::join(hiding_place, '/', path.substr(path.rfind('/') + 1));
        error = rename_over(path, taken);
    }
    check_removal(error, path);
    std::optional<std::string> new_path;
    try {
        if (error == 0) new_path = dispose_of(taken, delivered, directory);
        if (error == 0 && !new_path) restore(taken, path);
    } catch (const sdk::failure&) {
        restore(taken, path);
        throw;
    }
    if (needs_directory) ::rmdir(hiding_place.c_str());
    return new_path;
}

}  // namespace mqb::file
