// Selects routes by a name or by a pattern, in which `*` stands for any text.
#pragma once

#include <fnmatch.h>

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

namespace mqb::host {

[[nodiscard]] inline bool is_route_pattern(std::string_view selector) noexcept { return selector.contains('*'); }

// For fnmatch without escapes and for SQLite's GLOB, which both know further wildcards.
[[nodiscard]] inline std::string route_glob(std::string_view selector) {
    std::string glob;
    for (const char c : selector) glob += c == '[' || c == '?' ? std::string{'[', c, ']'} : std::string{c};
    return glob;
}

[[nodiscard]] inline bool selects_route(std::string_view selector, const std::string& name) {
    return is_route_pattern(selector) ? ::fnmatch(route_glob(selector).c_str(), name.c_str(), FNM_NOESCAPE) == 0 : selector == name;
}

[[nodiscard]] inline bool any_selects_route(const std::vector<std::string>& selectors, const std::string& name) {
    return std::ranges::any_of(selectors, [&](const std::string& selector) { return selects_route(selector, name); });
}

// In the order of `names`.
[[nodiscard]] inline std::vector<std::string> selected_routes(std::string_view selector, std::vector<std::string> names) {
    std::erase_if(names, [&](const std::string& name) { return !selects_route(selector, name); });
    return names;
}

}  // namespace mqb::host
