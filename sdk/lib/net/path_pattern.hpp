// Patterns for the path of a listener. The segment `*` matches one segment, and a final `**` matches any number of them.
#pragma once

#include <string_view>

namespace mqb::net {

// A wildcard matches no `.` or `..` segment, and `*` matches no empty one. The empty pattern matches every path.
bool matches_path(std::string_view pattern, std::string_view path) noexcept;

// Orders patterns that match the same path, by their first different segment: a literal, then `*`, then `**`. The empty pattern is last.
bool is_more_specific(std::string_view pattern, std::string_view other) noexcept;

// The warnings of a `path` option that looks like a pattern of another kind.
inline constexpr std::string_view path_pattern_warnings =
    R"([{"sides":["consumer"],"matches":"*[!/*][*]*","text":"has a * that is literal, because only a whole segment is a wildcard"},)"
    R"({"sides":["consumer"],"matches":"*/[*][!/*]*","text":"has a * that is literal, because only a whole segment is a wildcard"},)"
    R"({"sides":["consumer"],"matches":"*/[*][*]?*","text":"has a ** that is literal, because it is a wildcard only at the end"},)"
    R"({"sides":["consumer"],"matches":"*/:*","text":"has a :name segment, which is literal; * matches any segment"}])";

}  // namespace mqb::net
