#include "address_race.hpp"

#include <mqb/sdk/status.hpp>
#include <mqb/sdk/unique_fd.hpp>

#include <fcntl.h>
#include <netdb.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/socket.h>

#include <algorithm>
#include <memory>
#include <system_error>
#include <vector>

namespace mqb::mqtt {

namespace {

using race_clock = std::chrono::steady_clock;
using address_list = std::unique_ptr<addrinfo, decltype(&::freeaddrinfo)>;

constexpr std::chrono::milliseconds head_start{250};  // of each attempt before the next, as in RFC 8305

// Null if the name cannot be resolved.
address_list resolve(const sdk::broker::url& server) {
    addrinfo hints{};
    hints.ai_socktype = SOCK_STREAM;
    addrinfo* first = nullptr;
    const int error = ::getaddrinfo(server.host.c_str(), std::to_string(server.port).c_str(), &hints, &first);
    return {error == 0 ? first : nullptr, &::freeaddrinfo};
}

// Reading SO_ERROR would take the error from the library.
bool has_peer(int socket) noexcept {
    sockaddr_storage peer{};
    socklen_t size = sizeof peer;
    return ::getpeername(socket, reinterpret_cast<sockaddr*>(&peer), &size) == 0;
}

class connect_attempts {
public:
    explicit connect_attempts(int library_socket) : pending_{{.fd = library_socket, .events = POLLOUT, .revents = 0}} {}

    void start(const addrinfo& address) {
        sdk::unique_fd socket(::socket(address.ai_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
        if (!socket) return;
        const int enabled = 1;
        ::setsockopt(socket.get(), IPPROTO_TCP, TCP_NODELAY, &enabled, sizeof enabled);
        if (::connect(socket.get(), address.ai_addr, address.ai_addrlen) != 0 && errno != EINPROGRESS) return;
        pending_.push_back({.fd = socket.get(), .events = POLLOUT, .revents = 0});
        owned_.push_back(std::move(socket));
    }

    // Returns a connected socket, or -1 as soon as an attempt has failed or the time has passed.
    int wait(std::chrono::milliseconds limit) {
        if (pending_.empty() || ::poll(pending_.data(), pending_.size(), static_cast<int>(limit.count())) <= 0) return -1;
        for (const pollfd& attempt : pending_)
            if (attempt.revents != 0 && has_peer(attempt.fd)) return attempt.fd;
        std::erase_if(pending_, [](const pollfd& attempt) { return attempt.revents != 0; });
        return -1;
    }

    [[nodiscard]] bool have_all_failed() const noexcept { return pending_.empty(); }

private:
    std::vector<pollfd> pending_;
    std::vector<sdk::unique_fd> owned_;
};

}  // namespace

void race_addresses(int library_socket, const sdk::broker::url& server, std::chrono::milliseconds timeout,
                    const std::function<bool()>& is_stopping) {
    const race_clock::time_point deadline = race_clock::now() + timeout;
    connect_attempts attempts(library_socket);
    if (attempts.wait(head_start) == library_socket) return;
    const address_list addresses = resolve(server);
    if (!addresses || addresses->ai_next == nullptr) return;
    // The order of the addresses can change with each lookup, so the first is tried too.
    for (const addrinfo* next = addresses.get(); !is_stopping();) {
        if (next == nullptr && attempts.have_all_failed()) return;
        if (race_clock::now() >= deadline) throw sdk::retry_later("cannot connect to ", server.address(), ": the server does not respond");
        if (next != nullptr) attempts.start(*std::exchange(next, next->ai_next));
        const int winner = attempts.wait(head_start);
        if (winner < 0) continue;
        if (winner == library_socket || ::dup3(winner, library_socket, O_CLOEXEC) >= 0) return;
        throw sdk::retry_later("cannot connect to ", server.address(), ": ", std::generic_category().message(errno));
    }
}

}  // namespace mqb::mqtt
