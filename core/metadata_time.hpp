// Reads a time from the metadata.
#pragma once

#include "core/metadata_edit.hpp"

#include <mqb/base/time_scanner.hpp>

#include <algorithm>
#include <optional>

namespace mqb::core {

inline constexpr std::string_view expiry_metadata_key = "expiry";
inline constexpr std::string_view timestamp_metadata_key = "timestamp";

// Milliseconds since 1970, if the entry is a time or the text of one in UTC. Times outside the years 1970 to 9999 are clamped.
[[nodiscard]] inline std::optional<std::uint64_t> metadata_time_ms(const metadata_entry& entry) noexcept {
    constexpr int text_entry = 2;
    constexpr int time_entry = 6;
    const auto milliseconds = [](std::int64_t seconds, std::uint64_t nanoseconds) {
        constexpr std::int64_t year_10000 = 253'402'300'800;
        return static_cast<std::uint64_t>(std::clamp<std::int64_t>(seconds, 0, year_10000)) * 1000 + nanoseconds / 1'000'000;
    };
    const auto little_endian = [](std::string_view bytes) {
        std::uint64_t number = 0;
        for (std::size_t i = 0; i < bytes.size(); ++i) number |= std::uint64_t{static_cast<std::uint8_t>(bytes[i])} << (8 * i);
        return number;
    };
    if (entry.type == time_entry && entry.value.size() == 12)
        return milliseconds(static_cast<std::int64_t>(little_endian(entry.value.substr(0, 8))), little_endian(entry.value.substr(8)));
    if (entry.type != text_entry || !entry.value.ends_with('Z')) return std::nullopt;
    const base::scanned_time scanned = base::scan_time(entry.value);
    if (!scanned) return std::nullopt;
    return milliseconds(scanned.utc_seconds(), scanned.nanoseconds());
}

}  // namespace mqb::core
