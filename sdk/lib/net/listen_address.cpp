#include "net/listen_address.hpp"

#include "net/settings.hpp"

#include <mqb/base/url.hpp>
#include <mqb/sdk/status.hpp>

#include <boost/url/parse.hpp>

namespace mqb::net {

listen_address listen_address::parse(std::string_view url, std::string_view scheme, const std::optional<std::string>& path) {
    const bool has_scheme = base::has_scheme(url);
    const std::string whole = has_scheme ? std::string(url) : sdk::join(scheme, "://", url);
    const auto parsed = boost::urls::parse_absolute_uri(whole);
    const bool is_tls = parsed && std::string_view(parsed->scheme()) == sdk::join(scheme, 's');
    const bool is_valid =
        parsed && (is_tls || std::string_view(parsed->scheme()) == scheme) && !parsed->has_userinfo() && !parsed->has_query();
    if (!is_valid || parsed->port_number() == 0 || !std::string_view(parsed->port()).ends_with(std::to_string(parsed->port_number())))
        throw sdk::bad_config("url: expected the address to listen on, such as 0.0.0.0:8080. To read from a remote URL, set `mode`");
    const std::string own_path(parsed->encoded_path().size() > 1 ? parsed->encoded_path() : "");
    if (path && !own_path.empty()) throw sdk::bad_config("url already has a path; remove `path` or the path in url");
    const std::string host = parsed->host_address();
    return {host.empty() ? "0.0.0.0" : host, std::to_string(parsed->port_number()), path ? absolute_path(*path) : own_path, is_tls};
}

std::string listen_address::text() const {
    return host.find(':') == std::string::npos ? sdk::join(host, ':', port) : sdk::join('[', host, "]:", port);
}

}  // namespace mqb::net
