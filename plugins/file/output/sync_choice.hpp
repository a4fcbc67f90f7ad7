// Decides what `fsync: auto` means in a route.
#pragma once

#include <mqb/sdk/context.hpp>

#include "config.hpp"

namespace mqb::file {

// Never `by_input`.
fsync_mode choose_sync(fsync_mode configured, const sdk::context& route) noexcept;

}  // namespace mqb::file
