// Fetches access tokens for Azure Storage from Microsoft Entra ID, and renews them before they expire.
#pragma once

#include "account.hpp"
#include "http_client/oauth2.hpp"

#include <future>

namespace mqb::object_store::azure {

// Threads: one.
class token_client {
public:
    token_client(const application& client, const http_client::client_options& options);

    // The value of the Authorization header. Throws bad_config if the client is refused, and otherwise disconnected.
    std::string authorization();

private:
    void read_assertion();

    const std::string assertion_file_;
    http_client::oauth2_settings settings_;
    std::promise<http_client::token_result> outcome_;
    http_client::token_source source_;
    http_client::client http_;  // last, because its thread uses the other members
};

}  // namespace mqb::object_store::azure
