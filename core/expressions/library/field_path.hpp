// field_path: the path arguments of omit, get and similar functions, such as "items[*].price".
#pragma once

#include "core/expressions/library/collections.hpp"

namespace mqb::core::expressions::collections {

struct path_segment {
    enum class form : std::uint8_t { name, index, any_child, any_depth };
    form what = form::name;
    std::string_view name = {};
    std::optional<std::int64_t> index = {};  // also of a name that is an integer
    // The text of the path from this name on, if more follows. It matches a key that contains dots.
    std::string_view dotted_key = {};

    // Where the index points in an array of this size; none if it is outside.
    [[nodiscard]] std::optional<std::size_t> position_in(std::size_t size) const noexcept;
};

// Never empty. `any_depth` is only the first segment, and never the last.
using field_path = std::span<const path_segment>;

// Empty if the text is malformed. The result points into the text. Its segments are in `room` if they fit there.
[[nodiscard]] field_path parse_field_path(std::string_view text, arena& memory, std::span<path_segment> room = {});
[[nodiscard]] std::string invalid_path_message(std::string_view text);
// From a string, an index, or an array of literal keys and indexes.
[[nodiscard]] field_path field_path_of(const call& c, const value& source, std::span<path_segment> room = {});
[[nodiscard]] bool has_wildcard(field_path segments) noexcept;

}  // namespace mqb::core::expressions::collections
