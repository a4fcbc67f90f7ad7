// The zigzag varints of Avro, which also hold the message indexes of a Protobuf record.
#pragma once

#include "codec.hpp"

#include <cstdint>

namespace mqb::schema_registry {

inline void append_varint(std::string& to, std::int64_t value) {
    std::uint64_t bits = (static_cast<std::uint64_t>(value) << 1) ^ static_cast<std::uint64_t>(value >> 63);
    for (; bits >= 0x80; bits >>= 7) to += static_cast<char>(bits | 0x80);
    to += static_cast<char>(bits);
}

// Throws invalid.
class wire_reader {
public:
    explicit wire_reader(std::string_view bytes) noexcept : rest_(bytes) {}

    std::string_view bytes(std::int64_t count) {
        if (count < 0 || static_cast<std::uint64_t>(count) > rest_.size()) throw_truncated(count);
        const std::string_view taken = rest_.substr(0, static_cast<std::size_t>(count));
        rest_.remove_prefix(taken.size());
        return taken;
    }
    std::int64_t varint() {
        std::uint64_t bits = 0;
        for (unsigned shift = 0;; shift += 7) {
            const auto byte = static_cast<std::uint8_t>(bytes(1)[0]);
            if (shift == 63 && byte > 1) throw invalid("an integer has more than 64 bits");
            bits |= std::uint64_t{byte & 0x7fU} << shift;
            if (byte < 0x80) return static_cast<std::int64_t>((bits >> 1) ^ (0 - (bits & 1)));
        }
    }
    // A varint that must be below `count`.
    std::size_t index(std::size_t count, const char* of) {
        const std::int64_t value = varint();
        if (value < 0 || static_cast<std::uint64_t>(value) >= count)
            throw invalid(std::string("the schema has no ") + of + ' ' + std::to_string(value));
        return static_cast<std::size_t>(value);
    }
    [[nodiscard]] std::string_view rest() const noexcept { return rest_; }

private:
    // Out of line, so that `bytes` is inlined.
    [[noreturn, gnu::noinline]] void throw_truncated(std::int64_t count) const {
        throw invalid("the record is truncated or has an invalid length: " + std::to_string(count) + " bytes are needed, and " +
                      std::to_string(rest_.size()) + " remain");
    }

    std::string_view rest_;
};

}  // namespace mqb::schema_registry
