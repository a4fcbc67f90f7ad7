// hash_index: finds positions in a container by hash, in logarithmic time. Its entries belong to an arena.
#pragma once

#include <algorithm>
#include <cstdint>
#include <functional>
#include <ranges>
#include <span>
#include <string_view>

namespace mqb::core::expressions {

[[nodiscard]] inline std::size_t hash_of_text(std::string_view text) noexcept { return std::hash<std::string_view>{}(text); }

class hash_index {
public:
    using entry = std::uint64_t;

    [[nodiscard]] static entry entry_of(std::size_t hash, std::size_t position) noexcept { return entry{hash} << 32 | position; }

    hash_index() = default;
    explicit hash_index(std::span<entry> entries) : entries_(entries) { std::ranges::sort(entries); }

    // The positions with this hash, in ascending order. The caller compares each one, and charges for that.
    [[nodiscard]] auto candidates(std::size_t hash) const {
        const auto first = std::ranges::lower_bound(entries_, entry_of(hash, 0));
        const auto last = std::upper_bound(first, entries_.end(), entry_of(hash, UINT32_MAX));
        return std::span{first, last} | std::views::transform([](entry found) { return static_cast<std::uint32_t>(found); });
    }

private:
    std::span<const entry> entries_;
};

}  // namespace mqb::core::expressions
