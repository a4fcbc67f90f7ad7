#include "removal.hpp"

#include <cerrno>
#include <cstdio>
#include <filesystem>

#include <fcntl.h>
#include <unistd.h>

#include "small_file.hpp"

namespace mqb::file::whole {
namespace {

constexpr std::string_view taken_suffix = ".mqb-taken";

// A file that is already gone is no error.
void check_removal(int error, const std::string& path) {
    if (error == 0 || error == ENOENT) return;
    const sdk::status status = may_pass(error) ? sdk::status::retry : sdk::status::bad_config;
    throw sdk::failure(status, sdk::join("cannot delete or move '", path, "': ", std::generic_category().message(error)));
}

// If the name is in use again, the producer has meant to replace the hidden file.
void restore_taken(const std::string& taken, const std::string& path) {
    if (::renameat2(AT_FDCWD, taken.c_str(), AT_FDCWD, path.c_str(), RENAME_NOREPLACE) == 0) return;
    const int result = look_at_path(path) ? ::unlink(taken.c_str()) : std::rename(taken.c_str(), path.c_str());
    if (result != 0) check_removal(errno, taken);
}

// Returns 0 or errno.
int dispose_of(const config& settings, const std::string& current_path, const std::string& listed_path) {
    if (!settings.move_to) return ::unlink(current_path.c_str()) == 0 ? 0 : errno;
    const std::string new_path = sdk::join(*settings.move_to, '/', relative_name(settings, listed_path));
    if (const int error = create_parents(new_path, true)) return error;
    return std::rename(current_path.c_str(), new_path.c_str()) == 0 ? 0 : errno;
}

void prepare_archive(const std::string& archive, const std::string& pattern) {
    check_write(create_parents(archive + '/', true), archive);
    if (::eaccess(archive.c_str(), W_OK) != 0) check_write(errno, archive);
    const std::string inbox = (std::filesystem::canonical(pattern_folder(pattern)) / "").string();
    const std::string resolved = (std::filesystem::canonical(archive) / "").string();
    const bool spans_directories =
        pattern.find("**") != std::string::npos || pattern.find('/', pattern.find_first_of("*?[")) != std::string::npos;
    if (resolved == inbox || (spans_directories && resolved.starts_with(inbox)))
        throw sdk::bad_config("move_to: the input would read '", archive, "' again; use a directory outside '", inbox, "'");
    if (look_at_path(inbox).value_or(file_look{}).device != look_at_path(resolved).value_or(file_look{}).device)
        throw sdk::bad_config("move_to: '", archive, "' must be on the same file system as '", inbox, "'");
}

}  // namespace

void prepare_removal(const config& settings, bool drains) {
    const std::string& pattern = settings.path_text();
    const std::string directories = pattern.ends_with("**") ? pattern + '/' : pattern.substr(0, pattern.rfind('/') + 1);
    for (const std::string& taken : matching_tree(sdk::join(directories, ".?*", taken_suffix), drains, {})) {
        std::string path = taken.substr(0, taken.size() - taken_suffix.size());
        path.erase(path.rfind('/') + 1, 1);
        restore_taken(taken, path);
    }
    if (!is_pattern(directories + "name")) {
        const std::string inbox = pattern_folder(pattern);
        if (::eaccess(inbox.c_str(), W_OK) != 0) check_write(errno, inbox);
    }
    if (settings.move_to) prepare_archive(*settings.move_to, pattern);
}

void remove_delivered(const config& settings, const listed_file& delivered) {
    const std::string& path = delivered.path;
    const auto is_delivered = [&delivered](const std::string& name) {
        return is_same_file(delivered.look, look_at_path(name).value_or(file_look{}));
    };
    if (!is_delivered(path)) return;
    const std::string taken = hidden_beside(path, taken_suffix);
    int error = std::rename(path.c_str(), taken.c_str()) == 0 ? 0 : errno;
    if (error == 0) {
        const bool is_intact = is_delivered(taken);
        if (is_intact) error = dispose_of(settings, taken, path);
        if (!is_intact || error != 0) restore_taken(taken, path);
    } else if (error == ENAMETOOLONG || error == ENOSPC || error == EDQUOT) {
        error = dispose_of(settings, path, path);  // there is no room for the longer name
    }
    check_removal(error, path);
}

}  // namespace mqb::file::whole
