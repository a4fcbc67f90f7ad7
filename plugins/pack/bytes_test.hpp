// bytes: for the tests of this folder, payloads by hand.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace mqb::packing {

inline std::string from_hex(std::string_view hex) {
    std::string bytes;
    for (std::size_t i = 0; i + 1 < hex.size();) {
        if (hex[i] == ' ') {
            ++i;
            continue;
        }
        bytes += static_cast<char>(std::stoi(std::string(hex.substr(i, 2)), nullptr, 16));
        i += 2;
    }
    return bytes;
}
inline std::string to_hex(std::string_view bytes) {
    std::string hex;
    for (const char byte : bytes) {
        hex += "0123456789abcdef"[static_cast<unsigned char>(byte) >> 4];
        hex += "0123456789abcdef"[static_cast<unsigned char>(byte) & 15];
    }
    return hex;
}

inline std::string u32(std::uint32_t number) {
    return {static_cast<char>(number >> 24), static_cast<char>(number >> 16), static_cast<char>(number >> 8), static_cast<char>(number)};
}

// mqb without ids and metadata, of texts shorter than 128 bytes.
template <class... Texts>
std::string mqb_of(const Texts&... texts) {
    std::string all = std::string("MQB1\1\0\0\0", 8) + static_cast<char>(sizeof...(texts));
    [[maybe_unused]] const auto add = [&all](std::string_view text) {
        all += static_cast<char>(text.size());
        all += text;
    };
    (add(texts), ...);
    return all;
}

}  // namespace mqb::packing
