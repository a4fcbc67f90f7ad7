// FNV-1a with 64 bits, a hash that is not cryptographic. Stored data contains its results, so it never changes.
#pragma once

#include <cstdint>
#include <string_view>

namespace mqb::base {

inline constexpr std::uint64_t fnv_offset_basis = 0xcbf29ce484222325;

// Adds one byte, or one word, to a hash.
constexpr std::uint64_t fnv1a_step(std::uint64_t hash, std::uint64_t value) noexcept { return (hash ^ value) * 0x100000001b3; }

// To hash the parts of a text, pass the result for the previous parts as `hash`.
constexpr std::uint64_t fnv1a(std::string_view bytes, std::uint64_t hash = fnv_offset_basis) noexcept {
    for (const char byte : bytes) hash = fnv1a_step(hash, static_cast<unsigned char>(byte));
    return hash;
}

}  // namespace mqb::base
