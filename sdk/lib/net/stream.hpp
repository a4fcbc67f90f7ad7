// A TCP connection with or without TLS. Handlers are type-erased, so that Asio's socket and TLS operations are compiled only once.
#pragma once

#include "net/event_loop.hpp"

#include <openssl/types.h>
#include <boost/asio/ip/tcp.hpp>

#include <array>
#include <memory>
#include <optional>

namespace mqb::net {

using tcp = asio::ip::tcp;
using tcp_socket = asio::basic_stream_socket<tcp, asio::io_context::executor_type>;

// A move-only handler that is called once.
class completion {
public:
    template <class Handler>
    requires(!std::same_as<Handler, completion>) completion(Handler handler)
        : held_(std::make_unique<holder<Handler>>(std::move(handler))) {}
    void operator()(const error_code& error, std::size_t size = 0) { held_->call(error, size); }

private:
    struct callable {
        virtual ~callable() = default;
        virtual void call(const error_code& error, std::size_t size) = 0;
    };
    template <class Handler>
    struct holder final : callable {
        explicit holder(Handler&& with) : handler(std::move(with)) {}
        void call(const error_code& error, std::size_t size) override { handler(error, size); }
        Handler handler;
    };
    std::unique_ptr<callable> held_;
};

// Meets Asio's AsyncStream requirements. Threads: that of its loop. It must outlive its operations, except at the loop's destruction.
class stream {
public:
    using executor_type = asio::io_context::executor_type;

    // `context` is null for a connection without TLS.
    stream(tcp_socket socket, SSL_CTX* context);
    stream(const stream&) = delete;
    stream& operator=(const stream&) = delete;
    ~stream();

    executor_type get_executor() noexcept { return socket_.get_executor(); }
    tcp_socket& socket() noexcept { return socket_; }
    SSL* tls() const noexcept;  // null without TLS

    // Reads fail with message_size once they have returned this many bytes in total.
    void limit_input(std::optional<std::size_t> bytes) noexcept { input_left_ = bytes; }

    // Only with TLS.
    void async_server_handshake(completion done);
    void async_client_handshake(const std::string& host, completion done);

    template <class Buffers, class Handler>
    void async_read_some(const Buffers& buffers, Handler&& handler) {
        read_some(gather<asio::mutable_buffer, 1>(buffers).front(), std::forward<Handler>(handler));
    }
    template <class Buffers, class Handler>
    void async_write_some(const Buffers& buffers, Handler&& handler) {
        write_some(gather<asio::const_buffer, 4>(buffers), std::forward<Handler>(handler));
    }

    // Ends the output and discards input until the other side closes. Closing with unread input would reset the connection, and the
    // other side might lose the last data. The caller bounds the wait with close().
    void async_linger(completion done);
    void close() noexcept;

private:
    struct tls_layer;

    // The first buffers of a sequence that are not empty.
    template <class Buffer, std::size_t Count, class Buffers>
    static std::array<Buffer, Count> gather(const Buffers& buffers) {
        std::array<Buffer, Count> first{};
        std::size_t count = 0;
        for (auto at = asio::buffer_sequence_begin(buffers); at != asio::buffer_sequence_end(buffers) && count < Count; ++at)
            if (const Buffer one(*at); one.size() > 0) first[count++] = one;
        return first;
    }
    void read_some(asio::mutable_buffer buffer, completion done);
    void write_some(const std::array<asio::const_buffer, 4>& buffers, completion done);
    void discard_input(completion done);

    tcp_socket socket_;
    std::unique_ptr<tls_layer> tls_;
    std::optional<std::size_t> input_left_;
};

}  // namespace mqb::net
