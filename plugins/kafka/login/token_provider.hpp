// The sources of OAUTHBEARER tokens: an OAuth 2.0 server, a file, or AWS credentials.
#pragma once

#include "../config.hpp"

#include <memory>

namespace mqb::kafka {

// Threads: one at a time.
class token_provider {
public:
    virtual ~token_provider() = default;

    // The token for a login now. It may block for a request. Throws bad_config if the source refuses, or another failure if it is unavailable.
    virtual std::string current() = 0;
    // How often to call current().
    virtual std::chrono::seconds period() const noexcept { return std::chrono::seconds(1); }
};

// `settings` must have a token source. Throws bad_config.
std::unique_ptr<token_provider> make_token_provider(sdk::host_ref host, const config& settings);

}  // namespace mqb::kafka
