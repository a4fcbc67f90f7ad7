#include "bindings/common/package.hpp"

#include "host/loading/discovery.hpp"
#include "plugin_directory.hpp"

#include <cstdlib>
#include <sstream>
#include <string>
#include <system_error>
#include <vector>

namespace mqb::bindings {

namespace {

namespace fs = std::filesystem;

using loading::plugins_below_prefix;

fs::path prefix_of(const fs::path& program) { return program.parent_path().parent_path(); }

// Prefers a program with installed plugins, because the first on the PATH is usually the package's launcher script.
fs::path find_program(const fs::path& package) {
    std::error_code error;
    fs::path fallback = fs::canonical(package / "bin/mqbridge", error);
    const char* const search_path = std::getenv("PATH");
    std::istringstream directories{search_path != nullptr ? search_path : ""};
    for (std::string directory; std::getline(directories, directory, ':');) {
        fs::path program = fs::canonical(fs::path{directory} / "mqbridge", error);
        if (!directory.starts_with('/') || !fs::is_regular_file(program, error)) continue;
        if (fs::is_directory(prefix_of(program) / plugins_below_prefix, error)) return program;
        if (fallback.empty()) fallback = program;
    }
    return fallback;
}

// The package's plugins are named as files, which exempts them from the owner checks: the application already runs code from there.
// A plugin in a directory that the user has chosen replaces the package's, except for those that every package has.
std::vector<fs::path> packaged_plugins(const fs::path& package, const std::vector<fs::path>& plugin_dirs) {
    loading::search_options search;
    search.plugin_dirs = plugin_dirs;
    search.environment_path = loading::search_options::from_environment().environment_path;
    search.prefix = package;
    std::vector<fs::path> files;
    for (const loading::found_file& found : loading::find_files(search)) {
        if (found.file.parent_path() != package / plugins_below_prefix) continue;
        const std::string name = loading::name_in_file_name(found.file);
        if (!found.is_shadowed || name == "file" || name == "memory") files.push_back(found.file);
    }
    return files;
}

}  // namespace

void use_package(const fs::path& package, embedding::bridge_options& options) {
    options.plugin_files = packaged_plugins(package, options.plugin_dirs);
    options.program = find_program(package);
    options.prefix = prefix_of(options.program);
}

}  // namespace mqb::bindings
