// Record: one message as it stands in a packed payload.
#pragma once

#include "form.hpp"

#include <mqb/message.h>

#include <cstdint>
#include <string>

namespace mqb::packing {

// Unsigned LEB128.
void append_number(std::string& to, std::uint64_t number);

// The metadata of a message with their count in front: in order, repeated keys too, as texts. Private ones and positions at a source
// are left out. The answer: how many.
std::uint64_t append_metadata(std::string& to, const mqb_message& of);

}  // namespace mqb::packing
