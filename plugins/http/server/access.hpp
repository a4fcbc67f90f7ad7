// The credentials that a listener requires, which follow their secret files.
#pragma once

#include "net/secret_watch.hpp"
#include "server/signature.hpp"

namespace mqb::http {

// The files are also examined before a request is refused, so a new credential is accepted at once. Threads: that of the listener.
class access_check {
public:
    // Throws bad_config.
    access_check(config settings, std::function<void(std::string_view)> warn);

    // True if a secret has changed.
    bool refresh();

    bool requires_authorization() const noexcept { return !authorizations_.empty(); }
    bool authorizes(sdk::metadata_view headers);
    std::string_view challenge() const noexcept { return net::challenge_for(authorizations_); }
    // Why the request is refused, or an empty string.
    std::string_view verify_signature(sdk::metadata_view headers, std::string_view body);
    // The option custom_headers, with names in lower case.
    sdk::metadata_view response_headers() const noexcept { return response_headers_.view(); }
    const std::optional<std::string>& key_password() const noexcept { return settings_.tls.cert_password; }

private:
    void apply_settings();

    config settings_;
    const std::function<void(std::string_view)> warn_;
    net::secret_watch secrets_;
    std::vector<std::string> authorizations_;
    std::optional<signature_check> signatures_;
    sdk::metadata_block response_headers_;
};

}  // namespace mqb::http
