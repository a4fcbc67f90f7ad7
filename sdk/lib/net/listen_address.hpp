// The address of a listener, as a route file gives it.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace mqb::net {

struct listen_address {
    std::string host, port;
    std::string path;  // empty: any
    bool has_tls_scheme = false;

    // Takes `host:port`, `:port` or a URL with this scheme, such as "http", or its TLS form. `path` is the option of that name.
    // Throws bad_config.
    static listen_address parse(std::string_view url, std::string_view scheme, const std::optional<std::string>& path);
    std::string text() const;
};

}  // namespace mqb::net
