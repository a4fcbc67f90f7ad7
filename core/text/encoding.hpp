// Text encodings of bytes for core and the host.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>

namespace mqb::core {

// Appends base64 with the standard alphabet and padding (RFC 4648).
void encode_base64(std::string& to, std::string_view bytes);
// Appends the 8-4-4-4-12 form in lower case.
void encode_uuid(std::string& to, const std::array<std::uint8_t, 16>& id);

}  // namespace mqb::core
