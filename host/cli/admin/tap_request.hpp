// Serves one request of `mqbridge tap`.
#pragma once

#include "host/cli/admin/server.hpp"
#include "host/cli/routes/route_monitor.hpp"
#include "host/runtime/scrubber.hpp"

namespace mqb::host::admin {

inline constexpr std::size_t max_tap_messages = 100, max_tap_bytes = 64 << 10;

// Responds with {"messages": […]} as soon as there is one, and after a second at the latest.
void serve_tap(boost::asio::io_context& control, std::shared_ptr<route_probes> probes, std::size_t max_messages, std::size_t max_bytes,
               const scrubber& clean, requests::answer give);

}  // namespace mqb::host::admin
