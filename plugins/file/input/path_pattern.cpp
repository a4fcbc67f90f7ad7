#include "path_pattern.hpp"

#include <cerrno>
#include <filesystem>
#include <system_error>

#include <sys/stat.h>
#include <unistd.h>

#include <mqb/sdk/status.hpp>

#include "files/errors.hpp"

namespace mqb::file {

bool is_pattern(std::string_view path) noexcept {
    const std::size_t bracket = path.find('[');
    return path.ends_with('/') || path.find_first_of("*?") != path.npos || (bracket != path.npos && path.find(']', bracket) != path.npos);
}

std::string pattern_folder(const std::string& path) {
    const std::size_t end = path.rfind('/', files::first_wildcard(path));
    if (end == std::string::npos) return ".";
    return end == 0 ? "/" : path.substr(0, end);
}

void require_pattern_folder(const std::string& path, bool missing_is_final) {
    const std::string folder = pattern_folder(path);
    struct stat is {};
    const int error = ::stat(folder.c_str(), &is) != 0 ? errno
                      : S_ISDIR(is.st_mode)            ? (::eaccess(folder.c_str(), R_OK | X_OK) == 0 ? 0 : errno)
                                                       : ENOTDIR;
    if (error != 0)
        throw sdk::failure(
            error == ENOENT && !missing_is_final ? sdk::status::retry : sdk::status::bad_config,
            sdk::join("cannot read the directory '", folder, "' of file source '", path, "': ", std::generic_category().message(error)));
}

std::vector<std::string> matching_paths(const std::string& path, bool missing_is_final, const unread_folder& report) {
    require_pattern_folder(path, missing_is_final);
    return files::pattern(path, files::file_policy).expand([&](const std::string& directory, int reason) {
        if (files::is_shortage(reason)) throw sdk::retry_later("cannot list the files that match '", path, "'");
        if (report) report(directory, std::generic_category().message(reason));
    });
}

std::vector<std::string> selected_paths(const config& settings, bool missing_is_final, const unread_folder& report) {
    const unread_folder report_included = [&](const std::string& folder, const std::string& reason) {
        if (report && !settings.is_excluded(folder + '/')) report(folder, reason);
    };
    std::vector<std::string> paths = matching_paths(settings.path, missing_is_final, report_included);
    const bool skips_directories = settings.format.is_plugin() || settings.path.find("**") != std::string::npos;
    std::error_code ignored;
    std::erase_if(paths, [&](const std::string& path) {
        return settings.is_excluded(path) || (skips_directories && std::filesystem::is_directory(path, ignored));
    });
    return paths;
}

}  // namespace mqb::file
