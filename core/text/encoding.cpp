#include "core/text/encoding.hpp"

#include <mqb/base/hex.hpp>

namespace mqb::core {

void encode_base64(std::string& to, std::string_view bytes) {
    constexpr char letters[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
    for (std::size_t i = 0; i < bytes.size(); i += 3) {
        const std::size_t left = bytes.size() - i;
        const auto byte = [&](std::size_t k) -> std::uint32_t { return k < left ? static_cast<std::uint8_t>(bytes[i + k]) : 0u; };
        const std::uint32_t three = byte(0) << 16 | byte(1) << 8 | byte(2);
        const char four[] = {letters[three >> 18], letters[three >> 12 & 63], left > 1 ? letters[three >> 6 & 63] : '=',
                             left > 2 ? letters[three & 63] : '='};
        to.append(four, 4);
    }
}

void encode_uuid(std::string& to, const std::array<std::uint8_t, 16>& id) {
    char text[36];
    char* at = text;
    for (std::size_t i = 0; i < id.size(); ++i) {
        if (i == 4 || i == 6 || i == 8 || i == 10) *at++ = '-';
        *at++ = base::hex_digit(id[i] / 16U);
        *at++ = base::hex_digit(id[i]);
    }
    to.append(text, sizeof text);
}

}  // namespace mqb::core
