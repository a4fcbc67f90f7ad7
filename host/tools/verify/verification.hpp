// Verifies one mirror: compares it, and repairs it or cuts over if the options ask for that.
#pragma once

#include "host/tools/verify/commands.hpp"
#include "host/tools/verify/listing.hpp"
#include "host/tools/verify/mirror_host.hpp"
#include "host/tools/verify/mirror_plan.hpp"

namespace mqb::host {

// Throws verify_interrupted.
[[nodiscard]] verified_mirror verify_mirror(const mirror_routes& mirror, const verify_options& options, const verify_context& context);

}  // namespace mqb::host
