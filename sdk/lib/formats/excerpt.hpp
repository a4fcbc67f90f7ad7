// Shortens a value for use in an error message.
#pragma once

#include <mqb/base/utf8.hpp>

#include <string>
#include <string_view>

namespace mqb::formats {

// At most the first 40 bytes, as valid UTF-8, with control characters replaced by spaces.
inline std::string excerpt(std::string_view value) {
    constexpr std::size_t longest = 40;
    const std::size_t size = base::utf8_prefix(value, longest).size();
    std::string shown;
    base::append_as_utf8(value.substr(0, size), shown);
    for (char& letter : shown)
        if (static_cast<unsigned char>(letter) < 0x20) letter = ' ';
    return size < value.size() ? shown + "…" : shown;
}

}  // namespace mqb::formats
