// Reads any bytes as a response on a plain connection. The body stays within its limit, and does not depend on how the bytes arrive.
#include "check.hpp"
#include "http_client/plain_connection.hpp"

#include <sys/socket.h>

#include <algorithm>
#include <array>

namespace {

using namespace mqb::http_client;

struct exchange final : transfer {
    void on_done() override {}
};

response read_response(std::string_view input, std::size_t step) {
    std::array<int, 2> sockets{};
    check(::socketpair(AF_UNIX, SOCK_STREAM, 0, sockets.data()) == 0);
    const mqb::sdk::unique_fd server(sockets[0]);
    exchange one;
    one.request.url = "http://server/";
    one.request.max_response_bytes = 20000;
    plain_connection connection(mqb::sdk::unique_fd{sockets[1]}, "server");
    connection.begin(one);
    for (auto state = plain_connection::progress::waiting; state == plain_connection::progress::waiting; state = connection.advance()) {
        const std::size_t size = std::min(step, input.size());
        if (size == 0)
            ::shutdown(server.get(), SHUT_WR);
        else
            check(::send(server.get(), input.data(), size, 0) == static_cast<ssize_t>(size));
        input.remove_prefix(size);
    }
    check(one.response.body.size() <= one.request.max_response_bytes);
    check(one.response.failure != fault::none || one.response.status >= 200);
    for (const auto header : one.response.headers.view()) check(header.value().find_first_of("\r\n") == std::string_view::npos);
    return std::move(one.response);
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    const std::string input(data, data + size);
    plain_connection::is_strict(input);
    const response whole = read_response(input, 4096);
    const response pieces = read_response(input, 1 + size % 16);
    if (whole.failure == fault::none && pieces.failure == fault::none) check(whole.status == pieces.status && whole.body == pieces.body);
    return 0;
}
