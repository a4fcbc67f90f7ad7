// The two directions of the msgpack middleware.
#pragma once

#include "conversion/converter.hpp"

#include <memory>

namespace mqb::message_pack {

std::unique_ptr<conversion::converter> make_decoder(bool gives_types);
std::unique_ptr<conversion::converter> make_encoder();

}  // namespace mqb::message_pack
