#include "net/listener_access.hpp"

#include "net/headers.hpp"

#include <mqb/base/url.hpp>
#include <mqb/sdk/broker/security.hpp>

#include <algorithm>

namespace mqb::net {

bool has_allowed_origin(sdk::metadata_view headers, std::span<const std::string> allowed) noexcept {
    const auto header = headers.get("origin");
    if (!header) return true;
    const std::string_view origin = header->value();
    // Some WebSocket libraries send the server's own address as their origin.
    if (allowed.empty())
        return base::has_scheme(origin) && equals_ignoring_case(base::split_url(origin).after_scheme, value_of(headers, "host"));
    return std::ranges::any_of(allowed,
                               [origin](std::string_view listed) { return listed == "*" || equals_ignoring_case(listed, origin); });
}

void warn_of_open_address(sdk::host_ref host, const listen_address& address) {
    if (sdk::broker::is_local_server(address.host)) return;
    host.warning("the listener on ", address.text(), " requires no credentials, so it serves everyone who can reach that address; ",
                 "set `token`, or listen on 127.0.0.1");
}

}  // namespace mqb::net
