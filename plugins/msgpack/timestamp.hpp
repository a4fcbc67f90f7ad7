// The data of MessagePack's timestamp extension, which has three forms of 4, 8 and 12 bytes.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace mqb::message_pack {

inline constexpr std::int8_t timestamp_extension = -1;

struct timestamp {
    static constexpr int short_second_bits = 34;

    std::int64_t seconds = 0;  // since 1970
    std::uint32_t nanoseconds = 0;
};

inline std::uint64_t read_big_endian(std::string_view bytes) noexcept {
    std::uint64_t value = 0;
    for (const char byte : bytes) value = value << 8U | static_cast<unsigned char>(byte);
    return value;
}

inline void append_big_endian(std::string& to, std::uint64_t value, unsigned size) {
    while (size-- > 0) to += static_cast<char>(value >> (8 * size));
}

// Nothing if the size or the nanoseconds are invalid.
inline std::optional<timestamp> read_timestamp(std::string_view data) noexcept {
    timestamp time;
    if (data.size() == 4 || data.size() == 8) {
        const std::uint64_t both = read_big_endian(data);
        time.seconds = static_cast<std::int64_t>(both % (std::uint64_t{1} << timestamp::short_second_bits));
        time.nanoseconds = static_cast<std::uint32_t>(both >> timestamp::short_second_bits);
    } else if (data.size() == 12) {
        time.nanoseconds = static_cast<std::uint32_t>(read_big_endian(data.substr(0, 4)));
        time.seconds = static_cast<std::int64_t>(read_big_endian(data.substr(4)));
    } else {
        return std::nullopt;
    }
    return time.nanoseconds < 1'000'000'000 ? std::optional(time) : std::nullopt;
}

// The shortest form.
inline std::string timestamp_data(timestamp time) {
    std::string data;
    const auto seconds = static_cast<std::uint64_t>(time.seconds);
    if (seconds >> timestamp::short_second_bits == 0) {
        const std::uint64_t both = std::uint64_t{time.nanoseconds} << timestamp::short_second_bits | seconds;
        append_big_endian(data, both, both > UINT32_MAX ? 8 : 4);
    } else {
        append_big_endian(data, time.nanoseconds, 4);
        append_big_endian(data, seconds, 8);
    }
    return data;
}

}  // namespace mqb::message_pack
