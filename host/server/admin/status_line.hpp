// Summarises the states of all routes in the line that `systemctl status` shows.
#pragma once

#include "host/server/routes/report.hpp"
#include "host/server/routes/route_brief.hpp"

namespace mqb::host {

// For example "1 failed (audit), 2 running". Names the first routes in each state other than running.
[[nodiscard]] std::string service_status_line(std::span<const route_brief> routes, bool was_last_reload_applied);

}  // namespace mqb::host
