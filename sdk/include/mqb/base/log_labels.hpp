// Labels that begin a line in the log of a plugin. The host acts on them, because the C ABI's log call has no code.
#pragma once

#include <string_view>

namespace mqb::base {

// `mqbridge peek` omits such a warning, because it promises no delivery.
inline constexpr std::string_view lossy_delivery_label = "delivery is not at least once";

}  // namespace mqb::base
