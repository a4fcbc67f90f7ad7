#include "host/server/plans/route_files.hpp"

#include "host/config/env_file.hpp"
#include "host/config/expression_file.hpp"
#include "host/config/route_sources.hpp"
#include "host/config/secret_file.hpp"
#include "host/loading/discovery.hpp"
#include "host/loading/file_copy.hpp"
#include "host/server/plans/env_files.hpp"
#include "host/unique_fd.hpp"

#include <fcntl.h>
#include <algorithm>
#include <system_error>

namespace mqb::host {

namespace {

unique_fd open_for_reading(const std::string& path) { return unique_fd{::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK)}; }

bool ends_with_line_break(const unique_fd& file) {
    char last = 0;
    return ::pread(file.get(), &last, 1, ::lseek(file.get(), 0, SEEK_END) - 1) == 1 && last == '\n';
}

// A file that cannot be opened shows no line break either.
std::string missing_line_break_error(const std::string& path) {
    const unique_fd file = open_for_reading(path);
    const int error = errno;
    if (file.get() < 0) return path + ": cannot be read: " + std::generic_category().message(error);
    if (ends_with_line_break(file)) return path + ": could not be read completely; reload again";
    return path + ": looks truncated, because it no longer ends with a line break; add one if the file is complete";
}

bool is_open_for_writing(const std::string& path) { return loading::read_lease{path}.has_writer(); }

std::vector<std::string> supporting_files() {
    std::vector<std::string> paths = config::changed_included_files();
    for (const std::string& path : env_files::of_process().paths()) paths.push_back(path);
    return paths;
}

}  // namespace

route_files route_files::examine(const std::vector<std::string>& names, const std::vector<std::string>& plugin_dirs) {
    route_files out;
    config::findings ignored;
    for (const std::string& path : config::list_route_files(names, ignored)) {
        out.stamp_ += config::file_stamp(path);
        std::error_code missing;
        if (std::filesystem::is_regular_file(path, missing))
            out.files_[path] = ends_with_line_break(open_for_reading(path)) ? ending::line_break : ending::other;
        else if (!missing || path == "-")
            out.files_[path] = ending::not_a_file;
    }
    out.stamp_ += config::file_stamp(".env");
    for (const std::string& path : supporting_files()) out.stamp_ += config::file_stamp(path);
    loading::search_options search = loading::search_options::from_environment();
    search.plugin_dirs.assign(plugin_dirs.begin(), plugin_dirs.end());
    for (const loading::found_file& plugin : loading::find_files(search)) out.stamp_ += config::file_stamp(plugin.file.string());
    return out;
}

bool route_files::is_being_written() const {
    if (std::ranges::any_of(supporting_files(), is_open_for_writing)) return true;
    return std::ranges::any_of(files_,
                               [](const auto& file) { return file.second != ending::not_a_file && is_open_for_writing(file.first); });
}

// A prefix of a YAML file is often valid YAML. A prefix of a JSON file is not.
std::vector<std::string> route_files::defects(const route_files& loaded) const {
    std::vector<std::string> out;
    for (const std::string& path : supporting_files())
        if (is_open_for_writing(path)) out.push_back(path + ": is still open for writing; reload when it is complete");
    for (const auto& [path, end] : files_) {
        const auto before = loaded.files_.find(path);
        if (end == ending::not_a_file)
            out.push_back(path + ": is not a regular file, so it cannot be read again");
        else if (is_open_for_writing(path))
            out.push_back(path + ": is still open for writing; reload when it is complete");
        else if (end == ending::other && before != loaded.files_.end() && before->second == ending::line_break && !path.ends_with(".json"))
            out.push_back(missing_line_break_error(path));
    }
    return out;
}

std::set<std::string> route_files::unmentioned(std::set<std::string> variables) const {
    constexpr std::size_t max_file_bytes = 4U << 20;
    for (const auto& file : files_) {
        if (variables.empty()) break;
        const auto text = config::read_small_file(file.first, max_file_bytes);
        if (text) std::erase_if(variables, [&](const std::string& name) { return config::mentions_variable(*text, name); });
    }
    return variables;
}

bool route_files::contains(const std::string& path) const {
    return std::ranges::any_of(files_, [&](const auto& file) {
        std::error_code ignored;
        return std::filesystem::equivalent(file.first, path, ignored) ||
               std::filesystem::equivalent(std::filesystem::absolute(file.first, ignored).parent_path(), path, ignored);
    });
}

}  // namespace mqb::host
