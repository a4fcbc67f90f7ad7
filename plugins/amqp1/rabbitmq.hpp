// The addresses and the management node of RabbitMQ 4, which creates nothing when a link attaches.
#pragma once

#include "support/rabbitmq_limits.hpp"
#include "transport/management_node.hpp"

namespace mqb::amqp1 {

struct queue_description {
    bool exists = false, is_durable = false, is_stream = false, is_classic = false;
    std::int64_t messages = 0, consumers = 0;
    support::queue_argument_texts arguments = {};
};

// It lives as long as one connection. Threads: that of the connection.
class rabbitmq {
public:
    explicit rabbitmq(connection& transport) : node_(transport, "/management", management_node::paired) {}

    static bool is_server_of(const connection& transport);
    // A name that starts with a slash is an address already.
    static bool is_address(std::string_view name) noexcept { return name.starts_with('/'); }
    static std::string queue_address(const std::string& name);
    static std::string topic_address(const std::string& name);

    // Empty if the server does not tell.
    std::optional<queue_description> describe(const std::string& address);
    // These throw bad_config or retry_later.
    void declare_queue(const std::string& name, bool is_durable);
    void bind_to_topic(const std::string& queue, const std::string& topic);

private:
    void change(const owned_message& request, std::string_view action);

    management_node node_;
};

}  // namespace mqb::amqp1
