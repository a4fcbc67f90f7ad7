// COMP-1 and COMP-2 values of 4 or 8 bytes, in IEEE 754 or IBM's hexadecimal format. Both functions throw sdk::rejected.
#pragma once

#include "settings.hpp"

namespace mqb::copybook {

// Appends a short JSON number that is converted back to the same value.
void append_float(std::uint64_t bits, std::size_t size, float_format format, std::string& json);
// The nearest value.
std::uint64_t float_bits(std::string_view text, std::size_t size, float_format format);

}  // namespace mqb::copybook
