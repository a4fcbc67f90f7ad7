#include "pattern.hpp"

#include <dirent.h>
#include <fnmatch.h>
#include <algorithm>
#include <array>
#include <filesystem>
#include <memory>
#include <set>

namespace mqb::files {

namespace {

std::vector<std::string> parts_of_path(std::string_view path) {
    std::vector<std::string> parts;
    for (std::size_t start = 0; start <= path.size(); start += parts.back().size() + 1)
        parts.emplace_back(path.substr(start, path.find('/', start) - start));
    return parts;
}

bool is_sidecar(std::string_view path) {
    constexpr std::array endings{".offset", ".consumed", ".fingerprint", ".lock", ".writing", ".tmp"};
    return std::ranges::any_of(endings, [&](std::string_view ending) { return path.ends_with(ending); });
}

// Returns 0 or errno.
int list_names(const std::string& directory, const std::function<void(const std::string&)>& visit) {
    const std::unique_ptr<DIR, int (*)(DIR*)> stream(::opendir(directory.c_str()), ::closedir);
    if (!stream) return errno;
    for (;;) {
        errno = 0;
        const dirent* const entry = ::readdir(stream.get());
        if (entry == nullptr) return errno;
        visit(entry->d_name);
    }
}

}  // namespace

pattern::pattern(std::string_view text, const pattern_policy& policy) : policy_(policy), parts_(parts_of_path(text)) {
    if (parts_.back().empty()) parts_.back() = policy.has_deep_slash ? "**" : "*";
    if (is_deep(parts_.back())) parts_.emplace_back("*");
}

bool pattern::matches_name(const std::string& part, const std::string& name, bool hides) const {
    const bool is_marker = policy_.hides_underscore && name.starts_with('_') && name.find('=') == std::string::npos;
    if (hides && is_marker && !part.starts_with('_')) return false;
    if (!policy_.has_escapes && part == name) return true;
    return ::fnmatch(part.c_str(), name.c_str(), (hides ? FNM_PERIOD : 0) | (policy_.has_escapes ? 0 : FNM_NOESCAPE)) == 0;
}

// reached[n] holds if the parts of the pattern so far can match the first n names of the path.
bool pattern::matches(std::string_view path, bool hides) const {
    if (policy_.skips_sidecars && is_sidecar(path)) return false;
    const std::vector<std::string> names = parts_of_path(path);
    std::vector<bool> reached(names.size() + 1);
    reached[0] = true;
    for (const std::string& part : parts_) {
        const bool repeats = is_deep(part);
        std::vector<bool> next = repeats ? reached : std::vector<bool>(reached.size());
        const std::vector<bool>& starts = repeats ? next : reached;
        for (std::size_t count = 0; count < names.size(); ++count)
            if (starts[count] && matches_name(part, names[count], hides)) next[count + 1] = true;
        reached.swap(next);
    }
    return reached.back();
}

std::size_t pattern::max_parts() const { return std::ranges::any_of(parts_, is_deep) ? SIZE_MAX : parts_.size(); }

// Each directory is empty or ends with a slash. A literal name needs no listing, and so no permission to list.
pattern::path_list pattern::entries(const path_list& directories, const std::string& part, const error_handler& on_error) const {
    const bool is_literal = first_wildcard(part) == std::string::npos && part.find('\\') == std::string::npos;
    path_list paths;
    for (const std::string& directory : directories) {
        if (is_literal) {
            paths.push_back(directory + part);
            continue;
        }
        const std::string listed = directory.empty() ? "." : directory.substr(0, std::max<std::size_t>(directory.size() - 1, 1));
        const int error = list_names(listed, [&](const std::string& name) {
            if (matches_name(part, name, true)) paths.push_back(directory + name);
        });
        if (error != 0 && error != ENOENT && error != ENOTDIR) on_error(listed, error);
    }
    return paths;
}

// One whose type cannot be read is kept, so that listing it reports the reason.
pattern::path_list pattern::subdirectories(const path_list& directories, const std::string& part, const error_handler& on_error) const {
    path_list found;
    for (std::string& path : entries(directories, part, on_error)) {
        path += '/';
        std::error_code error;
        if (std::filesystem::is_directory(path, error) || error == std::errc::permission_denied) found.push_back(std::move(path));
    }
    return found;
}

// Links can lead back, so the search ends at the first level without a new directory.
pattern::path_list pattern::trees(path_list level, const error_handler& on_error) const {
    path_list all;
    std::set<std::filesystem::path> visited;
    for (bool has_new = true; has_new;) {
        all.insert(all.end(), level.begin(), level.end());
        level = subdirectories(level, "*", on_error);
        has_new = false;
        std::error_code ignored;
        for (const std::string& directory : level) has_new |= visited.insert(std::filesystem::canonical(directory, ignored)).second;
    }
    return all;
}

std::vector<std::string> pattern::expand(const error_handler& on_error) const {
    path_list directories{""};
    for (const std::string& part : std::span(parts_).first(parts_.size() - 1))
        directories = is_deep(part) ? trees(std::move(directories), on_error) : subdirectories(directories, part, on_error);
    path_list paths = entries(directories, parts_.back(), on_error);
    const bool may_be_missing = first_wildcard(parts_.back()) == std::string::npos;
    std::erase_if(paths, [&](const std::string& path) {
        if (policy_.skips_sidecars && is_sidecar(path)) return true;
        std::error_code ignored;
        return may_be_missing && !std::filesystem::exists(std::filesystem::symlink_status(path, ignored));
    });
    std::ranges::sort(paths);
    return paths;
}

bool is_excluded(std::span<const std::string> patterns, const std::string& relative_path, const std::string& path) {
    const std::array names{path.substr(path.rfind('/') + 1), relative_path, path};
    return std::ranges::any_of(patterns, [&](const std::string& text) {
        const std::string whole = text.ends_with('/') ? text + '*' : text;
        return std::ranges::any_of(names, [&](const std::string& name) { return ::fnmatch(whole.c_str(), name.c_str(), 0) == 0; });
    });
}

}  // namespace mqb::files
