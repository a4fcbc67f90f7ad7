// A connection, and what its kind of server needs before a link can attach: an address form, a declared queue or a token.
#pragma once

#include "azure/authorizer.hpp"
#include "message/requester.hpp"
#include "rabbitmq.hpp"

namespace mqb::amqp1 {

// All links must be destroyed before close(). Threads: one.
class client {
public:
    // `options` must outlive it. Its secrets are read again for each connection.
    client(sdk::host_ref host, config& options) : host_(host), config_(options), tokens_(options), connection_(options) {}

    void open(const container& identity);
    void open() { config_.client_id ? open({.id = *config_.client_id}) : open_with_unique_id(); }
    // For a check: a server may refuse a second connection with the client id of a running route, or end the first.
    void open_with_unique_id() { open({.id = "mqbridge-" + broker::unique_name()}); }
    void close() noexcept;
    // Reads the socket and renews tokens.
    void serve();
    // When serve() is due if nothing arrives.
    broker::clock::time_point next_deadline() const noexcept;

    const sdk::host_ref& host() const noexcept { return host_; }
    config& options() noexcept { return config_; }
    connection& transport() noexcept { return connection_; }
    // Null for other servers.
    rabbitmq* rabbit() noexcept { return rabbitmq_ ? &*rabbitmq_ : nullptr; }
    bool is_artemis() const { return connection_.server_property("product").ends_with("artemis"); }

    link_settings settings_for(const std::string& name, destination_type type) const;
    // Keep the result as long as the link.
    authorizer::claim authorize(const std::string& address);
    // Throws disconnected if a refusal is due to credentials that have expired or changed, and not to its destination.
    void require_valid_login(const error_condition& refusal);
    // For a connection without a link, which Service Bus closes unless it gets a token. A token for single entities is refused here.
    authorizer::claim try_authorize_namespace();
    // Creates a missing queue where attaching does not, and returns whether it has.
    bool ensure_queue(const std::string& name);

private:
    sdk::host_ref host_;
    config& config_;
    token_provider tokens_;
    connection connection_;
    std::optional<rabbitmq> rabbitmq_;
    std::optional<authorizer> authorizer_;
    std::optional<std::string> first_authorized_;  // an entity, also of an earlier connection
};

}  // namespace mqb::amqp1
