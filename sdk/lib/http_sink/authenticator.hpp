// Credentials that must be fetched before a request can be sent.
#pragma once

#include "http_client/oauth2.hpp"

#include <mqb/sdk/host.hpp>

namespace mqb::http_sink {

// Threads: that of the client, which is closed before the authenticator is destroyed.
class authenticator {
public:
    struct context {
        sdk::host_ref host;
        http_client::client& client;
        std::chrono::milliseconds timeout;
        std::function<void(const std::string& error)> on_ready;  // the error is empty after a success
    };

    virtual ~authenticator() = default;

    // Calls on_ready, at once if credentials are cached. Calls during one fetch share a callback.
    virtual void prepare() = 0;
    // After a successful on_ready: the headers that authorize this request.
    virtual sdk::metadata_block headers_for(const http_client::request& request) = 0;
    // For status 401 or 403. Returns whether the request is worth repeating with new credentials.
    virtual bool on_refused(const http_client::transfer& refused) = 0;
    // A secret in the settings has changed.
    virtual void forget() = 0;
};

// The settings must outlive the result.
std::unique_ptr<authenticator> make_oauth2_authenticator(const http_client::oauth2_settings& settings, authenticator::context context);

}  // namespace mqb::http_sink
