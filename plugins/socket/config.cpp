#include "config.hpp"

#include <mqb/base/text.hpp>
#include <mqb/base/url.hpp>

#include <sys/un.h>

namespace mqb::sockets {

socket_address config::address() const {
    const base::url_parts parts = base::split_url(url);
    socket_address parsed;
    parsed.has_datagrams = parts.scheme == "udp" || parts.scheme == "unixgram";
    parsed.has_tls = parts.scheme == "tls" || tls != net::tls_settings{};
    if (parts.scheme == "unix" || parts.scheme == "unixgram") {
        parsed.path = parts.after_scheme;
        if (parsed.path.empty() || parsed.path.size() >= sizeof(sockaddr_un::sun_path))
            throw sdk::bad_config("url: the path of a Unix socket must have 1 to 107 bytes");
        return parsed;
    }
    const bool is_known = parts.scheme == "tcp" || parts.scheme == "tls" || parts.scheme == "udp" || parts.scheme == "socket";
    const std::size_t colon = parts.host.rfind(':');
    if (colon != std::string_view::npos) parsed.port = base::parse_integer<std::uint16_t>(parts.host.substr(colon + 1)).value_or(0);
    parsed.host = base::trim(parts.host.substr(0, colon), "[]");
    if (!is_known || parsed.host.empty() || parsed.port == 0 || !parts.user_info.empty() || parts.target.size() > 1)
        throw sdk::bad_config("url: expected tcp://HOST:PORT, tls://HOST:PORT, udp://HOST:PORT, unix:///PATH or unixgram:///PATH");
    return parsed;
}

formats::format_options config::framing() const {
    formats::format_options layer = static_cast<const formats::format_options&>(*this);
    layer.format = formats::find_built_in(format_name) != nullptr ? std::string_view(format_name) : std::string_view("raw");
    layer.is_syslog = format_name == "syslog";
    return layer;
}

void config::check(std::uint32_t side) const {
    const socket_address place = address();
    const auto refuse = [](bool applies, std::string_view text) {
        if (applies) throw sdk::bad_config(text);
    };
    refuse(fills_datagram() && (delimiter || record_start), "format: `delimiter` and `record_start` need `format: lines`");
    framing().check_format(side);
    refuse(format_name == "datagram" && !place.has_datagrams, "format: datagram needs udp:// or unixgram://");
    refuse(place.has_datagrams && side == MQB_SIDE_CONSUMER && !bind, "url: only a listener receives datagrams; write `listen` instead");
    refuse(place.has_datagrams && record_start,
           "record_start: datagrams are not joined; `format: datagram` keeps the lines of one together");
    refuse(place.has_datagrams && idle_timeout_ms, "idle_timeout: datagrams have no connection; remove it");
    refuse(place.has_datagrams && on_partial_record != "fail", "on_partial_record: datagrams have no connection; remove it");
    refuse(max_connections && (place.has_datagrams || !bind), "max_connections: needs a listener that accepts connections; remove it");
    if (!place.has_tls) return;
    refuse(place.has_datagrams || !place.path.empty(), "tls: needs tcp:// or tls://");
    refuse(tls.cert_file.has_value() != tls.key_file.has_value(), "tls: cert_file and key_file must be set together");
    refuse(bind && !tls.cert_file, "tls: a listener with TLS needs cert_file and key_file");
    refuse(bind && tls.accept_invalid_certs, "tls.accept_invalid_certs applies only to clients; remove it");
}

}  // namespace mqb::sockets
