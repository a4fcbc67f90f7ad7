// The connection against a socket of the test. tests/sdk/network_template_test.py covers TLS and reconnection in routes.
#include "tcp/connection.hpp"

#include <mqb/sdk/option_parse.hpp>
#include <mqb/sdk/unique_fd.hpp>

#include <doctest/doctest.h>

#include <arpa/inet.h>
#include <sys/socket.h>

#include <array>
#include <thread>

namespace mqb::tcp {
namespace {

using namespace std::chrono_literals;
using test_settings = settings<7400>;

// A client that is connected to `server`.
struct connected_pair {
    explicit connected_pair(std::string_view options = "") {
        sockaddr_in address{};
        address.sin_family = AF_INET;
        address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
        socklen_t size = sizeof address;
        REQUIRE(::bind(listener.get(), reinterpret_cast<sockaddr*>(&address), size) == 0);
        REQUIRE(::listen(listener.get(), 1) == 0);
        REQUIRE(::getsockname(listener.get(), reinterpret_cast<sockaddr*>(&address), &size) == 0);
        name = sdk::join("127.0.0.1:", ntohs(address.sin_port));
        const auto parsed = sdk::parse_config<test_settings>(sdk::join(R"({"url":")", name, '"', options, '}'));
        client.emplace(sdk::host_ref(), parsed, [this] { return is_cancelled; });
        open();
    }
    void open() {
        client->open();
        server = sdk::unique_fd(::accept(listener.get(), nullptr, nullptr));
    }
    void reply(std::string_view bytes) const { CHECK(::send(server.get(), bytes.data(), bytes.size(), MSG_NOSIGNAL) == std::ssize(bytes)); }

    sdk::unique_fd listener{::socket(AF_INET, SOCK_STREAM, 0)};
    sdk::unique_fd server;
    std::string name;
    bool is_cancelled = false;
    std::optional<connection> client;
};

void check_failure(const std::function<void()>& work, sdk::status answer, const std::string& text) {
    try {
        work();
        FAIL("nothing was thrown");
    } catch (const sdk::failure& error) {
        CHECK(error.answer == answer);
        CHECK(std::string(error.what()) == text);
    }
}

TEST_CASE("lines and payloads are read whole, however the bytes arrive") {
    connected_pair pair;
    CHECK_FALSE(pair.client->wait_for_data(0ms));
    pair.reply("DATA  7 ");
    CHECK(pair.client->wait_for_data(60s));
    pair.reply("4\r\na\r\nb\nlast\n");
    const line header = pair.client->read_line();
    CHECK(header.word(0) == "DATA");
    CHECK(header.number(1) == 7);
    CHECK(header.word(3).empty());
    CHECK(pair.client->read(header.number(2)) == "a\r\nb");
    CHECK(pair.client->read_line().text.empty());
    CHECK(pair.client->read_line().text == "last");
}

TEST_CASE("a word that is no number is an unexpected reply, which is shown in printable characters") {
    const line reply{"DATA -1\xff"};
    check_failure([&] { static_cast<void>(reply.number(1)); }, sdk::status::disconnected,
                  R"(unexpected reply from the server: "DATA -1?")");
}

TEST_CASE("pipelined requests do not deadlock with a server that waits until its replies are read") {
    connected_pair pair;
    std::thread echo([&] {
        std::array<char, 65536> buffer{};
        for (ssize_t size = 0; (size = ::recv(pair.server.get(), buffer.data(), buffer.size(), 0)) > 0;)
            ::send(pair.server.get(), buffer.data(), static_cast<std::size_t>(size), MSG_NOSIGNAL);
    });
    const std::string padding(100'000, 'x');
    constexpr std::uint64_t count = 400;  // more than the buffers of both sockets hold
    std::uint64_t echoed = 0;
    pair.client->try_quietly([&] {
        for (std::uint64_t number = 0; number < count; ++number) pair.client->write(number, ' ', padding, "\r\n");
        while (echoed < count && pair.client->read_line().text == sdk::join(echoed, ' ', padding)) ++echoed;
    });
    pair.client->close();
    echo.join();
    CHECK(echoed == count);
}

TEST_CASE("a lost connection fails every call and invalidates its receipts until it is opened again") {
    connected_pair pair;
    const std::uint64_t first = pair.client->generation();
    CHECK(pair.client->is_current(first));
    pair.reply("half a line");
    pair.server = sdk::unique_fd();
    pair.client->try_quietly([&] { pair.client->read_line(); });
    CHECK_FALSE(pair.client->is_current(first));
    check_failure([&] { pair.client->write("more"); }, sdk::status::disconnected, pair.name + ": the server closed the connection");

    pair.open();
    CHECK_FALSE(pair.client->is_current(first));
    pair.reply("new\n");
    CHECK(pair.client->read_line().text == "new");
}

TEST_CASE("a silent server is disconnected at the timeout, or soon after a cancel") {
    connected_pair impatient(R"(,"request_timeout":"20ms")");
    check_failure([&] { impatient.client->read(1); }, sdk::status::disconnected,
                  impatient.name + " did not respond within request_timeout (20ms)");

    connected_pair cancelled(R"(,"request_timeout":"1d")");
    cancelled.is_cancelled = true;
    check_failure([&] { cancelled.client->read_line(); }, sdk::status::disconnected,
                  cancelled.name + " did not respond before the call was cancelled");
}

TEST_CASE("a line or payload over the limit is refused before it is stored") {
    connected_pair pair(R"(,"max_message_bytes":1024)");
    const std::string error = pair.name + " sent a line or payload of more than 1024 bytes; raise max_message_bytes";
    check_failure([&] { pair.client->read(UINT64_MAX); }, sdk::status::rejected, error);
    pair.open();
    pair.reply(std::string(1025, 'x'));
    check_failure([&] { pair.client->read_line(); }, sdk::status::rejected, error);
}

TEST_CASE("the limit of a line excludes its line end, and holds for a line that arrives at once") {
    connected_pair pair(R"(,"max_message_bytes":1024)");
    const std::string longest(1024, 'x');
    pair.reply(longest + "\r\n" + longest + "x\n");
    CHECK(pair.client->read_line().text == longest);
    check_failure([&] { pair.client->read_line(); }, sdk::status::rejected,
                  pair.name + " sent a line or payload of more than 1024 bytes; raise max_message_bytes");
}

TEST_CASE("the url has a default port, may enable TLS, and has no other parts") {
    const auto server_of = [](std::string_view json) { return sdk::parse_config<test_settings>(json).server(); };
    CHECK(server_of(R"({"url":"localhost"})").address() == "localhost:7400");
    CHECK_FALSE(server_of(R"({"url":"localhost:1"})").has_tls);
    CHECK(server_of(R"({"url":"tls://[::1]:1"})").has_tls);
    CHECK(server_of(R"({"url":"localhost","tls":{"ca_file":"ca.pem"}})").has_tls);
    CHECK_THROWS_WITH(server_of(R"({"url":"user:secret@localhost"})"), "url: expected only a host and a port, such as localhost:7400");
    CHECK_THROWS_WITH(server_of(R"({"url":"localhost","tls":{"accept_invalid_certs":true}})"),
                      "tls.accept_invalid_certs has no effect without TLS; remove tls.required: false");
}

}  // namespace
}  // namespace mqb::tcp
