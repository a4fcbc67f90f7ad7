// Sends the replies of an input and waits for their confirmations.
#pragma once

#include "direct_reply.hpp"

namespace mqb::amqp {

// It has a connection of its own, because the broker closes one for some reply addresses. Threads: one, but for interrupt.
class replier {
public:
    replier(sdk::host_ref host, const config& with, const connection& input) : config_(with), input_(input), connection_(host, with) {}

    // The messages must stay valid until flush. Throws rejected.
    void add(sdk::message_view request, sdk::message_view reply);
    // Returns why replies were dropped. Throws disconnected if their requests have to be redelivered.
    std::vector<std::string> flush();
    // Keeps the idle connection alive.
    void serve();
    broker::clock::time_point next_heartbeat() const noexcept { return connection_.next_heartbeat(); }
    void close(bool in_order) noexcept { pending_.clear(), connection_.close(in_order); }
    void interrupt() noexcept { connection_.interrupt(); }

private:
    struct pending_reply {
        std::string queue;
        broker::addressing address;
        sdk::message_view message;
    };
    void open();
    std::string send(std::span<const pending_reply> replies, std::vector<std::string>& dropped);

    const config& config_;
    const connection& input_;
    connection connection_;
    requester_cache requesters_;
    std::vector<pending_reply> pending_;
    std::uint64_t published_ = 0;
};

}  // namespace mqb::amqp
