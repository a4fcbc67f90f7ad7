// A segment of a dotted path that ends in array indexes, such as `items[0]`.
#pragma once

#include <mqb/base/text.hpp>

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

namespace mqb::core::expressions {

struct indexed_name {
    std::string_view name;
    std::vector<std::uint32_t> indexes;
};

// Brackets that do not hold an index at the end stay in the name.
[[nodiscard]] inline indexed_name split_indexes(std::string_view segment) {
    std::vector<std::uint32_t> indexes;
    while (segment.ends_with(']')) {
        const std::size_t bracket = segment.rfind('[');
        if (bracket == std::string_view::npos) break;
        const auto index = base::parse_integer<std::uint32_t>(segment.substr(bracket + 1, segment.size() - bracket - 2));
        if (!index) break;
        indexes.insert(indexes.begin(), *index);
        segment = segment.substr(0, bracket);
    }
    return {segment, std::move(indexes)};
}

}  // namespace mqb::core::expressions
