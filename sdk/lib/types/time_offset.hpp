// Recognizes a local time by its text.
#pragma once

#include <string_view>

namespace mqb::types {

// Whether the text ends with a time of day, without an offset or a zone.
constexpr bool lacks_offset(std::string_view text) noexcept {
    const std::size_t clock = text.find(':');
    return clock != std::string_view::npos && text.find_first_not_of("0123456789:.", clock) == std::string_view::npos;
}

}  // namespace mqb::types
