// What a step keeps of its buffers between batches, and therefore while its route is idle.
#pragma once

#include <cstddef>
#include <string>

namespace mqb::core::expressions {

inline constexpr std::size_t max_idle_scratch = 32 << 10;

inline void trim_scratch(std::string& text) noexcept {
    if (text.capacity() > max_idle_scratch) std::string{}.swap(text);
}

}  // namespace mqb::core::expressions
