// Reads and writes the integers and strings of the binary log.
#pragma once

#include <mqb/sdk/status.hpp>

#include <cstdint>

namespace mqb::sqlx::binlog {

// The log has something that the capture cannot pass. Reading it again gives the same result.
struct unreadable : sdk::failure {
    explicit unreadable(const std::string& reason) : failure(sdk::status::bad_config, reason) {}
};

inline void require_valid(bool is_valid, const char* part) {
    if (!is_valid) throw unreadable(sdk::join("an event has an invalid ", part));
}

// Every function throws `unreadable` if the bytes end too early. An integer has at most 8 bytes.
class byte_reader {
public:
    explicit byte_reader(std::string_view bytes) noexcept : rest_(bytes) {}

    bool empty() const noexcept { return rest_.empty(); }
    std::string_view rest() const noexcept { return rest_; }

    std::string_view bytes(std::size_t size) {
        require_valid(size <= rest_.size(), "length");
        const std::string_view taken(rest_.data(), size);
        rest_.remove_prefix(size);
        return taken;
    }
    std::uint8_t byte() { return static_cast<std::uint8_t>(bytes(1)[0]); }

    std::uint64_t little(std::size_t size) {
        const std::string_view digits = bytes(size);
        std::uint64_t number = 0;
        for (std::size_t i = size; i > 0; --i) number = number << 8 | static_cast<std::uint8_t>(digits[i - 1]);
        return number;
    }
    std::int64_t little_signed(std::size_t size) {
        const std::size_t unused_bits = (64 - 8 * size) % 64;
        return static_cast<std::int64_t>(little(size) << unused_bits) >> unused_bits;
    }
    std::uint64_t big(std::size_t size) {
        std::uint64_t number = 0;
        for (const char digit : bytes(size)) number = number << 8 | static_cast<std::uint8_t>(digit);
        return number;
    }

    // The client protocol's length-encoded integer and string.
    std::uint64_t packed() {
        const std::uint8_t first = byte();
        if (first == 252) return little(2);
        if (first == 253) return little(3);
        if (first == 254) return little(8);
        return first;
    }
    std::string_view packed_bytes() { return bytes(packed()); }

private:
    std::string_view rest_;
};

inline void append_little(std::string& to, std::uint64_t number, std::size_t size) {
    for (std::size_t i = 0; i < size; ++i) to += static_cast<char>(number >> (8 * i));
}

// Bit 0 is the lowest of the first byte.
inline bool has_bit(std::string_view bitmap, std::size_t index) noexcept {
    return (static_cast<std::uint8_t>(bitmap[index / 8]) >> (index % 8) & 1) != 0;
}

}  // namespace mqb::sqlx::binlog
