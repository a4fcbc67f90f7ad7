// Signs, reads or fetches the tokens that Azure Service Bus accepts.
#pragma once

#include "../config.hpp"

#include <future>

namespace mqb::amqp1 {

// Threads: one.
class token_provider {
public:
    // `options` must outlive it.
    explicit token_provider(config& options) : config_(options) {}

    // Rereads secret files and replaces what expires soon. Throws retry_later.
    void refresh();
    // The same token until refresh() has replaced it.
    std::string token_for(const std::string& audience) const;

private:
    std::string fetch();

    config& config_;
    std::chrono::sys_seconds signature_expiry_;
    std::string fetched_token_;
    std::promise<http_client::token_result> response_;
    std::optional<http_client::token_source> oauth2_;
    std::optional<http_client::client> http_;  // last, because its thread uses the other members
};

}  // namespace mqb::amqp1
