// The servers to which a URL from a message, or a redirect of its request, may lead.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace mqb::http {

struct allowed_url {
    std::string text;
    bool is_trusted = false;  // it has the origin of the configured URL, so it gets the credentials
};

// URLs are read by the parser that also makes the request, so the two agree about the host.
class allowed_hosts {
public:
    // An entry is [SCHEME://][*.]HOST[:PORT]. Throws bad_config.
    allowed_hosts(std::string configured_url, const std::vector<std::string>& entries, bool requires_tls);

    // Both throw rejected.
    allowed_url of_message(std::string_view link) const;
    allowed_url of_redirect(const std::string& request_url, std::string_view location) const;

private:
    struct pattern {
        std::string scheme;
        std::string host_and_port;
        bool is_wildcard = false;

        bool matches(std::string_view origin) const;
    };

    static pattern parse(const std::string& entry);
    allowed_url admit(const std::string& url, std::string_view referrer) const;

    std::string configured_url_, trusted_origin_;
    std::vector<pattern> patterns_;
};

}  // namespace mqb::http
