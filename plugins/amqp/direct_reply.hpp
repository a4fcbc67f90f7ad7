// Finds out whether a requester still listens at a direct reply-to address.
#pragma once

#include "connection.hpp"

#include <unordered_map>

namespace mqb::amqp {

// A message for such an address is never mandatory, because RabbitMQ 3 would deliver it and also return it.
inline bool is_direct_reply_address(std::string_view key) noexcept { return key.starts_with("amq.rabbitmq.reply-to."); }

// Remembers each result for a moment, so that a busy requester does not cost a round trip per reply. Threads: one.
class requester_cache {
public:
    // Throws disconnected: RabbitMQ 3 closes the connection for a malformed address.
    bool is_listening(connection& link, const std::string& address);

private:
    std::unordered_map<std::string, bool> results_;
    broker::pace age_;
};

// Asks on a second connection, so that a malformed address does not affect the messages of an output. Threads: one, but for interrupt.
class requester_probe {
public:
    requester_probe(sdk::host_ref host, const config& settings, const connection& output) : output_(output), connection_(host, settings) {}

    // Throws disconnected if the broker cannot be asked.
    bool is_listening(const std::string& address);
    // Keeps the idle connection alive.
    void serve();
    broker::clock::time_point next_heartbeat() const noexcept { return connection_.next_heartbeat(); }
    void close(bool in_order) noexcept { connection_.close(in_order); }
    void interrupt() noexcept { connection_.interrupt(); }

private:
    const connection& output_;
    connection connection_;
    requester_cache cache_;
};

}  // namespace mqb::amqp
