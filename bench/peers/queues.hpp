// Bare clients for one queue of each broker. They share no code with the programs that are measured.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

namespace mqb::bench {

// Errors are thrown.
class queue {
public:
    using receiver = std::function<void(std::string_view payload)>;

    virtual ~queue() = default;
    virtual void create() = 0;
    virtual std::int64_t size() = 0;
    // Before the first send. A client may then collect messages for a few milliseconds.
    virtual void expect_load() {}
    virtual void send(const std::string& payload) = 0;
    virtual void flush() = 0;
    virtual void subscribe() = 0;
    // Waits for at most 100 ms.
    virtual void receive(const receiver& take) = 0;
};

std::unique_ptr<queue> redis_stream(int port, const std::string& name);
std::unique_ptr<queue> postgres_table(int port, const std::string& name);
// Sends to a server on the port, or receives as that server.
std::unique_ptr<queue> http_port(int port);

// `kind`: kafka, nats, amqp, mqtt, redis, postgres or http. The name of an HTTP queue is its port.
std::unique_ptr<queue> connect(std::string_view kind, int port, const std::string& name);

}  // namespace mqb::bench
