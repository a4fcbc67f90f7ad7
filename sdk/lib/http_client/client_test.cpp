// Meant for the thread sanitizer: several threads start requests, inline or posted, and share state that only the client guards.
#include "http_client/client.hpp"

#include <doctest/doctest.h>
#include <netinet/in.h>

#include <array>
#include <future>

namespace {

namespace http = mqb::http_client;
using mqb::sdk::unique_fd;

// Closes each connection after 50 responses.
class loopback_server {
public:
    loopback_server() {
        address_.sin_family = AF_INET;
        address_.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
        auto* const address = reinterpret_cast<sockaddr*>(&address_);
        socklen_t size = sizeof address_;
        REQUIRE(::bind(listener_.get(), address, size) == 0);
        REQUIRE(::getsockname(listener_.get(), address, &size) == 0);
        REQUIRE(::listen(listener_.get(), SOMAXCONN) == 0);
        acceptor_ = std::jthread([this] { accept_all(); });
    }
    ~loopback_server() { ::shutdown(listener_.get(), SHUT_RDWR); }

    std::string url() const { return "http://127.0.0.1:" + std::to_string(ntohs(address_.sin_port)); }

private:
    void accept_all() const {
        std::vector<std::jthread> connections;
        while (unique_fd socket{::accept4(listener_.get(), nullptr, nullptr, SOCK_CLOEXEC)})
            connections.emplace_back(serve, std::move(socket));
    }
    static void serve(const unique_fd& socket) {
        constexpr std::string_view reply = "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok";
        std::array<char, 4096> request{};
        for (int count = 0; count < 50 && ::read(socket.get(), request.data(), request.size()) > 0; ++count)
            ::send(socket.get(), reply.data(), reply.size(), MSG_NOSIGNAL);
    }

    unique_fd listener_{::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0)};
    sockaddr_in address_{};
    std::jthread acceptor_;
};

struct awaited_transfer final : http::transfer {
    void on_done() override {
        std::promise<void> signal = std::move(done);  // the waiter destroys the transfer
        signal.set_value();
    }
    std::promise<void> done;
};

struct shared_client {
    static http::client_options direct() {
        http::client_options options;
        options.proxy = "";
        return options;
    }

    // Returns whether the request started inline.
    bool fetch(bool uses_curl) {
        awaited_transfer one;
        one.request.url = server.url();
        one.request.may_leave_curl = !uses_curl;
        const std::future<void> done = one.done.get_future();
        const std::function<void()> start = [&] {
            ++started;
            client.start(one);
            if (started % 7 == 0) client.tick_at(http::clock::now());
        };
        const bool is_inline = client.try_inline(start);
        if (!is_inline) client.post(start);
        done.wait();
        if (one.response.body == "ok") ++succeeded;
        return is_inline;
    }

    void fetch_until_inline(bool uses_curl, int wanted) {
        while (wanted > 0) {
            if (fetch(uses_curl)) --wanted;
            std::this_thread::sleep_for(std::chrono::microseconds(300));  // lets the client become idle
        }
    }

    loopback_server server;
    int started = 0;
    std::atomic<int> succeeded{0};
    http::client client{direct()};
};

}  // namespace

TEST_CASE("inline and posted requests from several threads all complete") {
    shared_client shared;
    for (const bool uses_curl : {false, true}) {
        shared.client.open();
        std::array<std::jthread, 3> callers;
        for (std::jthread& caller : callers) caller = std::jthread([&] { shared.fetch_until_inline(uses_curl, 100); });
        for (std::jthread& caller : callers) caller.join();
        shared.client.close();
        CHECK(shared.succeeded.load() == shared.started);
    }
}
