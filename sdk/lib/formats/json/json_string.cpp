#include "json_string.hpp"

#include <mqb/base/hex.hpp>

namespace mqb::formats {
namespace {

constexpr std::array<escaped_byte, 256> make_escaped_bytes() {
    std::array<escaped_byte, 256> table{};
    for (int c = 0; c < 256; ++c) {
        const auto byte = static_cast<unsigned char>(c);
        escaped_byte& e = table[byte];
        const char letter = c == '"'    ? '"'
                            : c == '\\' ? '\\'
                            : c == '\n' ? 'n'
                            : c == '\r' ? 'r'
                            : c == '\t' ? 't'
                            : c == '\b' ? 'b'
                            : c == '\f' ? 'f'
                                        : '\0';
        if (letter != '\0') {
            e = {{'\\', letter}, 2};
        } else if (c < 0x20) {
            e = {{'\\', 'u', '0', '0', base::hex_digit(byte >> 4U), base::hex_digit(byte)}, 6};
        } else {
            e = {{static_cast<char>(byte)}, 1};
        }
    }
    return table;
}

}  // namespace

constinit const std::array<escaped_byte, 256> escaped_bytes = make_escaped_bytes();

char* put_json_text(char* to, std::string_view text) noexcept {
    chunk16 seen = chunk16::none();
    const auto put_all = [&](const char* from, const char* end) {
        while (from < end) {
            from = copy_plain(from, end, to, json_stops{}, seen);
            if (from < end) to = put_escaped(to, *from++);
        }
        return from;
    };
    const char* from = text.data();
    const char* const end = from + text.size();
    if (text.size() >= 16) from = put_all(from, end - 15);  // a chunk that begins before it ends with the text or earlier
    char tail[32] = {};
    const auto left = static_cast<std::size_t>(end - from);
    if (left > 0) std::memcpy(tail, from, left);
    put_all(tail, tail + left);
    return to;
}

}  // namespace mqb::formats
