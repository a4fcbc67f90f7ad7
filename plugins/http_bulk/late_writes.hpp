// Reports writes that the server may still apply after the output has gone on to later changes.
#pragma once

#include "http_client/transfer.hpp"

#include <mqb/sdk/host.hpp>

namespace mqb::http_bulk {

// The client or a gateway has stopped waiting for the server.
bool is_abandoned(const http_client::response& response) noexcept;
// A killed host cannot report its last request, so each start names the risk.
void log_order_limit(sdk::host_ref host, std::string_view remedy);
void report_abandoned_write(sdk::host_ref host, std::string_view cause);

}  // namespace mqb::http_bulk
