// Claims-based security: presents a token for each entity that a connection uses, and its successor before it expires.
#pragma once

#include "../transport/management_node.hpp"
#include "token_provider.hpp"

namespace mqb::amqp1 {

// Its status is bad_config.
struct token_refusal : sdk::failure {
    token_refusal(const std::string& text, error_condition condition)
        : sdk::failure(sdk::status::bad_config, text), cause(std::move(condition)) {}
    error_condition cause;
};

// It lives as long as one connection. Threads: one.
class authorizer {
public:
    // The token of an entity is renewed while a copy of its claim exists.
    using claim = std::shared_ptr<std::string>;

    authorizer(sdk::host_ref host, connection& transport, token_provider& tokens);

    // Throws token_refusal or retry_later.
    claim authorize(const std::string& entity);
    void renew();
    broker::clock::time_point next_renewal() const noexcept { return renewed_.due_at(renewal_interval()); }

private:
    std::chrono::milliseconds renewal_interval() const noexcept { return std::chrono::milliseconds(is_failing_ ? 5000 : 500); }
    void put_token(const std::string& audience, std::string& presented);

    sdk::host_ref host_;
    connection& connection_;
    token_provider& tokens_;
    management_node node_;
    std::map<std::string, claim> claims_;  // the token that the server has, by audience
    broker::pace renewed_;
    bool is_failing_ = false;
};

}  // namespace mqb::amqp1
