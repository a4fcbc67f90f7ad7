// Bare clients for one queue of each broker. They share no code with the programs that are measured.
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

namespace mqb::bench {

struct header {
    std::string name, value;
};

// What accompanies a payload, as far as the protocol has a place for it.
struct envelope {
    std::string key;
    std::array<header, 5> headers;
};

// Errors are thrown.
class queue {
public:
    using receiver = std::function<void(std::string_view payload)>;

    virtual ~queue() = default;
    virtual void create() = 0;
    virtual void remove() {}
    // Forgets the positions of its consumers, so that another program can read the same backlog.
    virtual void rewind() {}
    // Otherwise it has no size, and messages are counted by receiving them.
    [[nodiscard]] virtual bool stores_messages() const { return true; }
    virtual std::int64_t size() = 0;
    // Before the first send. A client may then collect messages for a few milliseconds.
    virtual void expect_load() {}
    virtual void send(const std::string& payload, const envelope& with) = 0;
    virtual void flush() = 0;
    virtual void subscribe() = 0;
    // Waits for at most 100 ms.
    virtual void receive(const receiver& take) = 0;
};

std::unique_ptr<queue> redis_stream(int port, const std::string& name);
std::unique_ptr<queue> postgres_table(int port, const std::string& name);
std::unique_ptr<queue> mongodb_collection(int port, const std::string& name);
std::unique_ptr<queue> zeromq_port(int port);
std::unique_ptr<queue> ipc_socket(const std::string& path);
// Sends to a server on the port, or receives as that server. With TLS, the server reads server.pem in the working directory.
std::unique_ptr<queue> http_port(int port, std::size_t connections, bool has_tls);
// A row is a JSON object with the columns of postgres_table.
std::unique_ptr<queue> line_file(const std::string& path, bool has_rows);

// `kind`: kafka, nats, amqp, amqp1 (a quorum queue), mqtt, redis, postgres, mongodb, zeromq, ipc, lines, rows, http, https or http-crowd
// (a sender with 1,000 connections instead of 64). The name of an HTTP or ZeroMQ queue is its port, and that of an IPC queue its path.
std::unique_ptr<queue> connect(std::string_view kind, int port, const std::string& name);

}  // namespace mqb::bench
