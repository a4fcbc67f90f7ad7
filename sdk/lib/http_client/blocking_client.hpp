// An HTTP client for callers that wait for each response.
#pragma once

#include "http_client/client.hpp"

namespace mqb::http_client {

// Threads: any, concurrently. It starts its thread with the first request.
class blocking_client {
public:
    explicit blocking_client(client_options options) : client_(std::move(options)) {}

    // Returns a response with any status. Throws retry_later if there is no complete one.
    response perform(request wanted);
    // As client::set_secrets.
    void set_secrets(const std::optional<std::string>& key_password, const std::optional<std::string>& proxy) {
        client_.post([this, key_password, proxy] { client_.set_secrets(key_password, proxy); });
    }

private:
    client client_;
    std::once_flag opened_;
};

}  // namespace mqb::http_client
