#include "config.hpp"

#include "net/headers.hpp"

#include <boost/url/parse.hpp>

namespace mqb::websocket {

void config::check(std::uint32_t side) const {
    if (path) net::check_path(*path);
    if (subprotocol && !net::is_token(*subprotocol)) throw sdk::bad_config("subprotocol: expected one name without spaces or commas");
    for (const auto& [name, value] : headers) net::check_custom_header(name, value);
    const std::size_t credentials = authorizations().size();
    if (side == MQB_SIDE_CONSUMER && mode == "listen") return tls.check_server(local().has_tls_scheme);
    if (credentials > 1) throw sdk::bad_config("set only one of username and token");
    tls.check_client(remote().is_tls);
}

net::listen_address config::local() const { return net::listen_address::parse(url, "ws", path); }

remote_url config::remote() const {
    const auto parsed = boost::urls::parse_uri(url);
    const bool is_tls = parsed && parsed->scheme_id() == boost::urls::scheme::wss;
    if (!parsed || (!is_tls && parsed->scheme_id() != boost::urls::scheme::ws) || parsed->encoded_host().empty())
        throw sdk::bad_config("url: expected a URL such as wss://example.com/feed, with special characters percent-encoded");
    if (parsed->has_userinfo()) throw sdk::bad_config("url: move the user and password to the options username and password");
    if (path && parsed->encoded_path().size() > 1) throw sdk::bad_config("url already has a path; remove `path` or the path in url");
    std::string target = net::absolute_path(path.value_or(std::string(parsed->encoded_path())));
    if (parsed->has_query()) target += sdk::join('?', parsed->encoded_query());
    const std::string port = parsed->has_port() ? std::string(parsed->port()) : is_tls ? "443" : "80";
    return {parsed->host_address(), port, std::string(parsed->encoded_host_and_port()), target, is_tls};
}

}  // namespace mqb::websocket
