// Unpredictable bytes and UUIDs from the kernel's generator. Any thread; a forked process never repeats its parent's values.
#pragma once

#include <array>
#include <cstdint>
#include <span>

namespace mqb::core {

using uuid_bytes = std::array<std::uint8_t, 16>;
using uuid_text = std::array<char, 36>;

// Throws std::system_error if the kernel refuses.
void fill_random(std::span<unsigned char> bytes);

// Sets the version and variant bits of RFC 9562, and writes the 8-4-4-4-12 form.
[[nodiscard]] uuid_text versioned_uuid(uuid_bytes bytes, unsigned version) noexcept;
// 48 bits of time followed by 80 random bits.
[[nodiscard]] uuid_bytes time_ordered_bytes(std::int64_t unix_ms);

[[nodiscard]] uuid_text random_uuid_v4();
[[nodiscard]] uuid_text random_uuid_v7(std::int64_t unix_ms);

}  // namespace mqb::core
