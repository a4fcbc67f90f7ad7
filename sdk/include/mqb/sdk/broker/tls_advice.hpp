// The advice that ends a connection error if the client and the port may disagree on TLS.
#pragma once

#include <algorithm>
#include <array>
#include <string>
#include <string_view>

namespace mqb::sdk::broker {

// Whether the reason for a failed TLS handshake says that the server closed the connection or responded in another protocol.
// A server with TLS would have sent an alert or a certificate.
inline bool suggests_plain_port(std::string_view reason) noexcept {
    constexpr std::array<std::string_view, 10> signs{
        "unexpected eof",   "wrong version number", "packet length too long", "record layer failure", "unknown protocol",
        "stream truncated", "End of file",          "closed the connection",  "reset by peer",        "Disconnected"};
    return std::ranges::any_of(signs, [reason](std::string_view sign) { return reason.find(sign) != std::string_view::npos; });
}

// `remedy` names the option that disables TLS.
inline std::string plain_port_advice(std::string_view remedy) {
    return std::string("; if the server does not use TLS on this port, ").append(remedy);
}

// The same for an endpoint whose `url` and `tls` both enable TLS. `scheme` is the one without TLS.
inline std::string plain_scheme_advice(std::string_view scheme) {
    return plain_port_advice(std::string("use ").append(scheme).append(":// in url, without the option tls"));
}

// For a connection without TLS that ended before the server's greeting. `remedy` names the option that enables TLS.
inline std::string tls_port_advice(std::string_view remedy = "set tls: true") {
    return std::string("; if the server uses TLS on this port, ").append(remedy);
}

}  // namespace mqb::sdk::broker
