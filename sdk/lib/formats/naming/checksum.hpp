// The hash in stored names and checkpoints.
#pragma once

#include <cstdint>
#include <string_view>

namespace mqb::formats {

// FNV-1a, 64 bits: finds damage and replacement, not malice.
inline std::uint64_t checksum(std::string_view bytes) noexcept {
    std::uint64_t sum = 0xcbf29ce484222325ULL;
    for (const char byte : bytes) sum = (sum ^ static_cast<unsigned char>(byte)) * 0x100000001b3ULL;
    return sum;
}

}  // namespace mqb::formats
