// Recognizes the second instance of an input, which only reports the lag: see `early_lag` in docs/extend/plugin-surface.md.
#pragma once

#include <mqb/sdk/context.hpp>

namespace mqb::support {

inline bool is_lag_probe(const sdk::context& context) noexcept { return context.instance().ends_with("#lag"); }

}  // namespace mqb::support
