// Finds the types of those values and keys of a payload that JSON writes as strings, although they are not.
#pragma once

#include <string>
#include <string_view>

namespace mqb::message_pack {

// The notation for a payload that the decoder has accepted. It lists nothing else, so that it changes as rarely as possible.
// Throws sdk::rejected if the notation cannot describe the payload.
std::string decoded_types(std::string_view payload);

}  // namespace mqb::message_pack
