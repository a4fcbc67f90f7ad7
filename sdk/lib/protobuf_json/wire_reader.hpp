// Reads the fields of a serialized message in order, without copying them.
#pragma once

#include "protobuf_json/error.hpp"

#include <cstdint>
#include <string_view>

namespace mqb::protobuf_json {

enum class wire_type : unsigned { varint = 0, fixed64 = 1, delimited = 2, group_start = 3, group_end = 4, fixed32 = 5 };

// `bits` and `bytes` are both empty for the default value of any type.
struct wire_field {
    int number = 0;
    wire_type type = wire_type::varint;
    std::uint64_t bits = 0;
    std::string_view bytes;
};

// The functions throw error.
class wire_reader {
public:
    explicit wire_reader(std::string_view bytes) noexcept : rest_(bytes) {}

    [[nodiscard]] bool is_at_end() const noexcept { return rest_.empty(); }
    [[nodiscard]] std::string_view rest() const noexcept { return rest_; }

    // A group is one field, without its content.
    wire_field read_field() {
        const wire_field field = read_tag_and_value();
        for (std::size_t open_groups = field.type == wire_type::group_start ? 1 : 0; open_groups > 0;) {
            const wire_type inner = read_tag_and_value().type;
            if (inner == wire_type::group_start) ++open_groups;
            if (inner == wire_type::group_end) --open_groups;
        }
        return field;
    }

    // A value without a tag, as in a packed field.
    wire_field read_value(wire_type type) {
        wire_field field{0, type, 0, {}};
        if (type == wire_type::varint) field.bits = read_varint();
        if (type == wire_type::fixed32) field.bits = read_fixed(4);
        if (type == wire_type::fixed64) field.bits = read_fixed(8);
        if (type == wire_type::delimited) field.bytes = read_bytes(read_varint());
        return field;
    }

private:
    wire_field read_tag_and_value() {
        const auto tag = static_cast<std::uint32_t>(read_varint());
        wire_field field = read_value(static_cast<wire_type>(tag & 7));
        field.number = static_cast<int>(tag >> 3);
        return field;
    }

    std::string_view read_bytes(std::uint64_t size) {
        if (size > rest_.size()) refuse("the record is truncated");
        const std::string_view bytes(rest_.data(), size);
        rest_.remove_prefix(size);
        return bytes;
    }

    std::uint64_t read_byte() { return static_cast<unsigned char>(read_bytes(1).front()); }

    [[gnu::noinline]] std::uint64_t read_fixed(int size) {
        std::uint64_t bits = 0;
        for (int place = 0; place < size; ++place) bits |= read_byte() << (8 * place);
        return bits;
    }

    // Most tags and lengths have one byte.
    std::uint64_t read_varint() {
        return !rest_.empty() && static_cast<unsigned char>(rest_.front()) < 0x80 ? read_byte() : read_long_varint();
    }

    [[gnu::noinline]] std::uint64_t read_long_varint() {
        std::uint64_t bits = 0;
        for (int shift = 0; shift < 64; shift += 7) {
            const std::uint64_t byte = read_byte();
            bits |= (byte & 0x7f) << shift;
            if (byte < 0x80) return bits;
        }
        refuse("the record has a number longer than 10 bytes");
    }

    // Out of line, so that its callers are inlined.
    [[noreturn, gnu::noinline]] static void refuse(const char* problem) { throw error(problem); }

    std::string_view rest_;
};

}  // namespace mqb::protobuf_json
