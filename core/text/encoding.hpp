// The text form of an id, for core and the host.
#pragma once

#include <array>
#include <cstdint>
#include <string>

namespace mqb::core {

// Appends the 8-4-4-4-12 form in lower case.
void encode_uuid(std::string& to, const std::array<std::uint8_t, 16>& id);

}  // namespace mqb::core
