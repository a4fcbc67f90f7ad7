// Recognizes an instance whose route only connects, as in `check --connect`.
#pragma once

#include <mqb/sdk/context.hpp>

namespace mqb::support {

// The same route may be running in another process. The instance must take no message, name or lock from it, and leave no subscription.
inline bool is_connect_check(const sdk::context& context) noexcept { return context.instance().ends_with("#check"); }

}  // namespace mqb::support
