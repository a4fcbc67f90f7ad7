// The warnings about a client's connection that an attacker could read or impersonate.
#pragma once

#include <mqb/sdk/host.hpp>

#include <string_view>

namespace mqb::sdk::broker {

enum class encryption {
    off,
    optional,  // the server decides
    on,
};

struct connection_security {
    std::string_view server;  // for the log; a host, with or without its port, is recognized as local
    encryption tls = encryption::off;
    bool accepts_invalid_certs = false;
    bool sends_secret = false;
    std::string_view remedy = "set tls: true";  // what enables TLS
};

inline bool is_local_server(std::string_view server) noexcept {
    const std::string_view host = server.substr(0, server.find_first_of(":(,/"));
    const bool is_loopback_address = host.starts_with("127.") && host.find_first_not_of("0123456789.") == host.npos;
    return is_loopback_address || server == "localhost" || server == "::1" || server.starts_with("localhost:") ||
           server.starts_with("[::1]");
}

inline void warn_of_exposure(host_ref host, const connection_security& connection) {
    const std::string_view server = connection.server;
    if (connection.accepts_invalid_certs && connection.tls == encryption::on) {
        host.warning("tls.accept_invalid_certs disables certificate verification, so any server can impersonate ", server);
    } else if (connection.accepts_invalid_certs) {
        const std::string_view condition = connection.tls == encryption::optional ? " unless the server chooses TLS" : "";
        host.warning("tls.accept_invalid_certs does not enable TLS, so the connection to ", server, " is not encrypted", condition, "; ",
                     connection.remedy, " to encrypt it");
    }
    if (connection.sends_secret && connection.tls != encryption::on && !is_local_server(server))
        host.warning("credentials are sent to ", server, " without TLS; ", connection.remedy, " to encrypt them");
}

constexpr encryption encryption_if(bool has_tls) noexcept { return has_tls ? encryption::on : encryption::off; }

}  // namespace mqb::sdk::broker
