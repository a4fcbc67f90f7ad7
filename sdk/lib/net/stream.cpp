#include "net/stream.hpp"

#include "net/tls.hpp"

// The host's build of Asio has no TLS part.
#include <boost/asio/ssl/impl/src.hpp>
#include <boost/asio/ssl/stream.hpp>

#include <openssl/x509v3.h>

namespace mqb::net {

namespace {

SSL* new_connection(SSL_CTX* context) {
    SSL* const connection = SSL_new(context);
    if (connection == nullptr) throw std::bad_alloc();
    return connection;
}

}  // namespace

struct stream::tls_layer : asio::ssl::stream<tcp_socket&> {
    tls_layer(tcp_socket& socket, SSL_CTX* context) : asio::ssl::stream<tcp_socket&>(socket, new_connection(context)) {}
};

stream::stream(tcp_socket socket, SSL_CTX* context)
    : socket_(std::move(socket)), tls_(context != nullptr ? std::make_unique<tls_layer>(socket_, context) : nullptr) {}

stream::~stream() = default;

SSL* stream::tls() const noexcept { return tls_ ? tls_->native_handle() : nullptr; }

void stream::async_server_handshake(completion done) { tls_->async_handshake(tls_layer::server, std::move(done)); }

void stream::async_client_handshake(const std::string& host, completion done) {
    expect_server(tls(), host);
    tls_->async_handshake(tls_layer::client, std::move(done));
}

void stream::read_some(asio::mutable_buffer buffer, completion done) {
    if (input_left_)
        done = [this, next = std::move(done)](const error_code& error, std::size_t size) mutable {
            if (size > input_left_.value_or(size)) return next(asio::error::message_size);
            if (input_left_) *input_left_ -= size;
            next(error, size);
        };
    if (tls_)
        tls_->async_read_some(buffer, std::move(done));
    else
        socket_.async_read_some(buffer, std::move(done));
}

void stream::write_some(const std::array<asio::const_buffer, 4>& buffers, completion done) {
    if (tls_)
        tls_->async_write_some(buffers, std::move(done));
    else if (buffers[1].size() == 0)
        socket_.async_write_some(buffers[0], std::move(done));
    else
        socket_.async_write_some(buffers, std::move(done));
}

void stream::async_linger(completion done) {
    completion end_output = [this, done = std::move(done)](const error_code& /*error*/, std::size_t /*size*/) mutable {
        error_code ignored;
        socket_.shutdown(tcp_socket::shutdown_send, ignored);
        discard_input(std::move(done));
    };
    if (tls_)
        tls_->async_shutdown(std::move(end_output));
    else
        end_output({});
}

void stream::discard_input(completion done) {
    thread_local std::array<char, 16384> discarded;
    socket_.async_read_some(asio::buffer(discarded),
                            completion([this, done = std::move(done)](const error_code& error, std::size_t) mutable {
                                if (error)
                                    done({});
                                else
                                    discard_input(std::move(done));
                            }));
}

void stream::close() noexcept {
    error_code ignored;
    socket_.close(ignored);
}

}  // namespace mqb::net
