#include "core/text/encoding.hpp"

#include <mqb/base/hex.hpp>

namespace mqb::core {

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
