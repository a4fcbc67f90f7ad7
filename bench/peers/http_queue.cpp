// HTTP/1.1 on loopback as a queue: a client with many connections, or a server. Both need Content-Length.
#include "queues.hpp"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <optional>
#include <stdexcept>
#include <thread>
#include <utility>
#include <vector>

namespace mqb::bench {

namespace {

struct connection {
    // False at the end of the stream.
    bool read_more() {
        static std::array<char, 1 << 16> part;
        if (tls) ERR_clear_error();
        const ssize_t size = tls ? SSL_read(tls.get(), part.data(), part.size()) : ::read(socket, part.data(), part.size());
        if (size > 0) input.append(part.data(), static_cast<std::size_t>(size));
        return size > 0 || (tls && SSL_get_error(tls.get(), static_cast<int>(size)) == SSL_ERROR_WANT_READ);
    }
    // The body of the first message, if that is complete. It ends where the message ends.
    [[nodiscard]] std::optional<std::string_view> body() const {
        const std::size_t head = input.find("\r\n\r\n");
        if (head == std::string::npos) return std::nullopt;
        constexpr std::string_view key = "content-length:";
        std::string header = input.substr(0, head);
        std::ranges::transform(header, header.begin(), [](unsigned char c) { return static_cast<char>(std::tolower(c)); });
        const std::size_t found = header.find(key), size = found == std::string::npos ? 0 : std::stoull(header.substr(found + key.size()));
        if (input.size() < head + 4 + size) return std::nullopt;
        return std::string_view(input).substr(head + 4, size);
    }
    void consume(std::string_view body) { input.erase(0, static_cast<std::size_t>(body.end() - input.data())); }
    void write(std::string_view text) const {
        const ssize_t size =
            tls ? SSL_write(tls.get(), text.data(), static_cast<int>(text.size())) : ::send(socket, text.data(), text.size(), MSG_NOSIGNAL);
        if (size != std::ssize(text)) throw std::runtime_error("cannot write a message");
    }

    int socket = -1;
    std::shared_ptr<SSL> tls = {};
    std::string input = {};
    bool awaits_response = false;
};

class http final : public queue {
public:
    http(int port, std::size_t connections, bool has_tls) : connections_(connections), tls_(has_tls ? SSL_CTX_new(TLS_method()) : nullptr) {
        address_.sin_family = AF_INET;
        address_.sin_port = htons(static_cast<std::uint16_t>(port));
        address_.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    }

    void create() override {}
    [[nodiscard]] bool stores_messages() const override { return false; }
    std::int64_t size() override { throw std::runtime_error("HTTP has no backlog"); }
    void send(const std::string& payload, const envelope& with) override {
        const std::size_t turn = sent_++ % connections_;
        if (turn == links_.size()) links_.push_back(connect());
        connection& link = links_[turn];
        await_response(link);
        std::string head = "POST / HTTP/1.1\r\nhost: bench\r\n";
        for (const auto& [name, value] : with.headers) head.append(name).append(": ").append(value).append("\r\n");
        link.write(head + "content-length: " + std::to_string(payload.size()) + "\r\n\r\n" + payload);
        link.awaits_response = true;
    }
    void flush() override { std::ranges::for_each(links_, await_response); }
    void subscribe() override {
        if (tls_ && (SSL_CTX_use_certificate_chain_file(tls_, "server.pem") != 1 ||
                     SSL_CTX_use_PrivateKey_file(tls_, "server.pem", SSL_FILETYPE_PEM) != 1))
            throw std::runtime_error("cannot read server.pem");
        links_.push_back({new_socket()});
        if (::bind(links_[0].socket, address(), sizeof address_) != 0 || ::listen(links_[0].socket, SOMAXCONN) != 0)
            throw std::runtime_error("cannot listen");
    }
    void receive(const receiver& take) override {
        std::vector<pollfd> ready(links_.size());
        std::ranges::transform(links_, ready.begin(), [](const connection& link) { return pollfd{link.socket, POLLIN, 0}; });
        ::poll(ready.data(), ready.size(), 100);
        for (std::size_t at = 1; at < ready.size(); ++at) {
            connection& link = links_[at];
            if (ready[at].revents != 0 && !link.read_more()) ::close(std::exchange(link.socket, -1));
            while (const auto body = link.body()) {
                take(*body);
                link.consume(*body);
                link.write("HTTP/1.1 200 OK\r\ncontent-length: 0\r\n\r\n");
            }
        }
        std::erase_if(links_, [](const connection& link) { return link.socket < 0; });
        while (ready[0].revents != 0 && ::poll(ready.data(), 1, 0) == 1)
            links_.push_back(open(::accept4(links_[0].socket, nullptr, nullptr, SOCK_NONBLOCK), SSL_set_accept_state));
    }

private:
    static int new_socket() {
        const int made = ::socket(AF_INET, SOCK_STREAM, 0), on = 1;
        ::setsockopt(made, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
        ::setsockopt(made, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
        return made;
    }
    static void await_response(connection& link) {
        if (!std::exchange(link.awaits_response, false)) return;
        std::optional<std::string_view> body;
        while (!(body = link.body()))
            if (!link.read_more()) throw std::runtime_error("the server has closed a connection");
        if (!link.input.starts_with("HTTP/1.1 2")) throw std::runtime_error(link.input.substr(0, 300));
        link.consume(*body);
    }
    // The handshake is part of the first reads and writes, so a server keeps serving its other connections.
    connection open(int socket, void (*set_role)(SSL*)) const {
        if (!tls_) return {socket};
        const std::shared_ptr<SSL> session(SSL_new(tls_), SSL_free);
        SSL_set_fd(session.get(), socket);
        set_role(session.get());
        return {socket, session};
    }
    // The server may still be starting.
    connection connect() {
        for (int attempt = 0; attempt < 500; ++attempt) {
            const int made = new_socket();
            if (::connect(made, address(), sizeof address_) == 0) return open(made, SSL_set_connect_state);
            ::close(made);
            std::this_thread::sleep_for(std::chrono::milliseconds(20));
        }
        throw std::runtime_error("cannot connect");
    }
    [[nodiscard]] const sockaddr* address() const { return reinterpret_cast<const sockaddr*>(&address_); }

    const std::size_t connections_;
    SSL_CTX* const tls_;
    sockaddr_in address_{};
    std::vector<connection> links_;  // of a server, the first one listens
    std::size_t sent_ = 0;
};

}  // namespace

std::unique_ptr<queue> http_port(int port, std::size_t connections, bool has_tls) {
    return std::make_unique<http>(port, connections, has_tls);
}

}  // namespace mqb::bench
