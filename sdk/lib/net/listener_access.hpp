// Who can reach a listener without credentials: web pages through a browser, and other hosts.
#pragma once

#include "net/listen_address.hpp"

#include <mqb/sdk/host.hpp>
#include <mqb/sdk/metadata.hpp>

#include <span>

namespace mqb::net {

// False if a browser has sent the request for a page whose origin `allowed` lacks. "*" stands for every origin, and an empty list for the
// listener's own. The names of `headers` are in lower case.
bool has_allowed_origin(sdk::metadata_view headers, std::span<const std::string> allowed) noexcept;

// For a listener that requires no credentials. It is silent about a loopback address.
void warn_of_open_address(sdk::host_ref host, const listen_address& address);

}  // namespace mqb::net
