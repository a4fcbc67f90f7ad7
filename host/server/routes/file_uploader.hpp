// Keeps the state server's copy of a route's files up to date while its input exists.
#pragma once

#include "core/registry.hpp"
#include "host/config/file_sharing.hpp"
#include "host/state/route_file_copy.hpp"

namespace mqb::host {

// Wraps the route's input, whose calls then wait for uploads as `sharing` demands. `copy` is used on a thread of its own from
// the first connect to the end of the close.
[[nodiscard]] std::unique_ptr<core::consumer> with_file_uploads(std::unique_ptr<core::consumer> input, core::mailbox& box,
                                                                std::shared_ptr<state::route_file_copy> copy, config::file_sharing sharing);

}  // namespace mqb::host
