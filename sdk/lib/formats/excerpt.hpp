// Shortens a value for use in an error message.
#pragma once

#include <string>
#include <string_view>

#include "utf8.hpp"

namespace mqb::formats {

// At most the first 40 bytes, as valid UTF-8, with control characters replaced by spaces.
inline std::string excerpt(std::string_view value) {
    constexpr std::size_t longest = 40;
    std::size_t size = value.size() <= longest ? value.size() : longest;
    while (size > 0 && size < value.size() && (value[size] & 0xc0) == 0x80) --size;
    std::string shown;
    append_as_utf8(value.substr(0, size), shown);
    for (char& letter : shown)
        if (static_cast<unsigned char>(letter) < 0x20) letter = ' ';
    return size < value.size() ? shown + "…" : shown;
}

}  // namespace mqb::formats
