// When a listener stops accepting a credential whose file is missing, empty or invalid.
#pragma once

#include <chrono>
#include <string_view>

namespace mqb::net {

// A file that is being replaced can be unusable for a moment, which must not refuse any caller.
inline constexpr std::chrono::seconds revocation_grace{3};
inline constexpr std::string_view revocation_notice = "; after 3 seconds, callers are refused until the file is valid again";

}  // namespace mqb::net
