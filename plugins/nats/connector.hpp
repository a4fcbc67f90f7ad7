// Connects to one of the configured servers, or to a member of their cluster that an earlier connection has learned of.
#pragma once

#include "config.hpp"

#include <mqb/sdk/broker/failover.hpp>

#include <atomic>

namespace mqb::nats {

using connection_handle = broker::owned<natsConnection, natsConnection_Destroy>;

// Why the last call of this thread failed.
std::string reason(natsStatus status);

// Threads: one.
class connector {
public:
    explicit connector(std::function<bool()> is_stopping) : is_stopping_(std::move(is_stopping)) {}

    // Throws bad_config for credentials and certificates, and retry_later otherwise.
    connection_handle connect(const config& with);
    // Another connection to the server of the last one.
    connection_handle connect_again(const config& options) { return connect_to(options, server_.value(), false); }
    // No later connection gets a socket_driver.
    void use_library_threads() noexcept { may_drive_ = false; }
    void remember_cluster(natsConnection* of);
    // Of the last connection.
    const std::string& address() const noexcept { return address_; }
    // Of the last connection, if it needs a socket_driver.
    std::optional<int> socket() const noexcept { return socket_; }

private:
    connection_handle connect_to(const config& with, const broker::url& server, bool is_driven);

    const std::function<bool()> is_stopping_;
    broker::failover failover_;
    std::vector<broker::url> discovered_;
    std::optional<broker::url> server_;
    std::string address_;
    std::optional<int> socket_;
    bool may_drive_ = true;
    const std::shared_ptr<std::atomic<int>> running_attempts_ = std::make_shared<std::atomic<int>>(0);
};

}  // namespace mqb::nats
