#include "net/path_pattern.hpp"

namespace mqb::net {

namespace {

constexpr std::string_view any_segment = "/*";
constexpr std::string_view any_rest = "/**";

// Includes the slash before the segment.
std::string_view pop_segment(std::string_view& path) noexcept {
    const std::string_view segment = path.substr(0, path.find('/', 1));
    path.remove_prefix(segment.size());
    return segment;
}

bool is_dot_segment(std::string_view segment) noexcept {
    segment.remove_prefix(1);
    int dots = 0;
    while (segment.starts_with('.') || segment.starts_with("%2e") || segment.starts_with("%2E")) {
        segment.remove_prefix(segment.starts_with('.') ? 1 : 3);
        ++dots;
    }
    return segment.empty() && (dots == 1 || dots == 2);
}

int pop_generality(std::string_view& pattern) noexcept {
    const bool is_rest = pattern == any_rest;
    const bool is_wildcard = pop_segment(pattern) == any_segment;
    if (is_rest) return 2;
    return is_wildcard ? 1 : 0;
}

}  // namespace

bool matches_path(std::string_view pattern, std::string_view path) noexcept {
    if (pattern.empty() || pattern == path) return true;
    if (!path.starts_with('/')) return false;
    while (!path.empty()) {
        const std::string_view segment = pop_segment(path);
        if (pattern == any_rest) {
            if (is_dot_segment(segment)) return false;
            continue;
        }
        const std::string_view wanted = pop_segment(pattern);
        const bool fits_wildcard = wanted == any_segment && segment != "/" && !is_dot_segment(segment);
        if (wanted != segment && !fits_wildcard) return false;
    }
    return pattern.empty() || pattern == any_rest;
}

bool is_more_specific(std::string_view pattern, std::string_view other) noexcept {
    if (pattern.empty() || other.empty()) return !pattern.empty();
    while (!pattern.empty() || !other.empty()) {
        const int generality = pop_generality(pattern);
        const int other_generality = pop_generality(other);
        if (generality != other_generality) return generality < other_generality;
    }
    return false;
}

}  // namespace mqb::net
