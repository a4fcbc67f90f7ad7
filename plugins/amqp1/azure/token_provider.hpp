// Signs, reads or fetches the tokens that Azure Service Bus accepts.
#pragma once

#include "../config.hpp"
#include "http_client/blocking_token_source.hpp"

namespace mqb::amqp1 {

// Threads: one.
class token_provider {
public:
    // `options` must outlive it.
    explicit token_provider(config& options) : config_(options) {}

    // Rereads secret files and replaces what expires soon. Throws bad_config if the OAuth server refuses, or retry_later.
    void refresh();
    // The same token until refresh() has replaced it.
    std::string token_for(const std::string& audience) const;

private:
    std::string fetch();

    config& config_;
    azure_settings login_;  // as of the last refresh()
    std::chrono::sys_seconds signature_expiry_;
    std::string fetched_token_;
    std::optional<http_client::blocking_token_source> oauth2_;
};

}  // namespace mqb::amqp1
