// Shell patterns for paths and keys. `*`, `?` and `[…]` match within one name, and the part `**` matches any number of names.
#pragma once

#include <cstdint>
#include <functional>
#include <span>
#include <string>
#include <vector>

namespace mqb::files {

// The endpoints differ in these rules. Under every policy, a name that begins with a dot is
// hidden: only a part of the pattern that begins like it matches it.
struct pattern_policy {
    bool has_deep_slash = false;    // a final slash matches at any depth
    bool hides_underscore = false;  // as in _SUCCESS, but not in a partition such as _day=1
    bool has_escapes = false;       // a backslash escapes; without that, a part also matches its own text
    bool skips_sidecars = false;    // the files that `file` keeps beside others, and names that end in .tmp
};

inline constexpr pattern_policy file_policy{.has_escapes = true, .skips_sidecars = true};
inline constexpr pattern_policy object_policy{.has_deep_slash = true, .hides_underscore = true};

inline std::size_t first_wildcard(std::string_view text) noexcept { return text.find_first_of("*?["); }

class pattern {
public:
    // Gets a directory that cannot be listed, and the errno. It may throw.
    using error_handler = std::function<void(const std::string& directory, int error)>;

    pattern(std::string_view text, const pattern_policy& policy);

    bool matches(std::string_view path) const { return matches(path, true); }
    bool matches_even_if_hidden(std::string_view path) const { return matches(path, false); }
    // Of a matching path; SIZE_MAX if there is no limit.
    std::size_t max_parts() const;
    // The local paths that match, sorted. Links to directories are followed, so a file can appear under several names.
    std::vector<std::string> expand(const error_handler& on_error) const;

private:
    using path_list = std::vector<std::string>;

    static bool is_deep(const std::string& part) { return part == "**"; }
    bool matches(std::string_view path, bool hides) const;
    bool matches_name(const std::string& part, const std::string& name, bool hides) const;
    path_list entries(const path_list& directories, const std::string& part, const error_handler& on_error) const;
    path_list subdirectories(const path_list& directories, const std::string& part, const error_handler& on_error) const;
    path_list trees(path_list level, const error_handler& on_error) const;

    pattern_policy policy_;
    std::vector<std::string> parts_;
};

// For the option `exclude`, whose patterns apply to a file's name, to its path below the input's directory, and to its whole path.
// In them, `*` also matches a slash.
bool is_excluded(std::span<const std::string> patterns, const std::string& relative_path, const std::string& path);

}  // namespace mqb::files
