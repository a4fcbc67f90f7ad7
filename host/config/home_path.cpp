#include "host/config/home_path.hpp"

#include <algorithm>
#include <array>

namespace mqb::config {

std::string home_path_fault(std::string_view path) {
    if (path == "~" || path.starts_with("~/"))
        return std::string{R"("~" is not expanded; write "${HOME})"}.append(path.substr(1)).append("\"");
    const std::size_t end = path.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789_-", 1);
    const bool names_user = path.starts_with('~') && end != std::string_view::npos && path[end] == '/';
    return names_user ? R"("~" is not expanded; write the full path)" : "";
}

bool is_path_option(const schema& option, std::string_view pointer) {
    if (option.is_secret) return false;
    if (option.is_path_template || option.exclusive == "path") return true;
    constexpr std::array<std::string_view, 10> words{"path",      "paths",      "file",   "files", "dir",
                                                     "directory", "repository", "socket", "url",   "to"};
    const std::string_view name = pointer.substr(0, pointer.find_last_not_of("/0123456789") + 1);  // without the index of a list
    return std::ranges::contains(words, name.substr(name.find_last_of("/_") + 1));
}

}  // namespace mqb::config
