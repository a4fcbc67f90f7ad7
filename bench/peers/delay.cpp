// A loopback TCP proxy that adds a round trip, for machines without netem.
//
//   bench_delay PORT TARGET_PORT ROUND_TRIP_MS    prints "ready" when it listens
//
// Each byte waits for half the round trip while later bytes keep arriving. A new connection costs one more round trip, like TCP's
// handshake. Loss and slow start are not modelled.
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <chrono>
#include <deque>
#include <iostream>
#include <list>
#include <stdexcept>
#include <string>
#include <system_error>
#include <thread>
#include <vector>

namespace {

using std::chrono::nanoseconds;
using std::chrono::steady_clock;
using moment = steady_clock::time_point;

constexpr std::size_t max_held_bytes = 4 << 20;  // for each direction, like Linux's largest default send buffer
constexpr std::chrono::microseconds tick{250};   // the pause between passes, which joins small writes

// One direction of a connection.
class lane {
public:
    lane(int from, int to, nanoseconds delay, moment opening) : from_(from), to_(to), delay_(delay), opening_(opening) {}

    void read(moment now) {
        static std::array<char, 1 << 16> buffer;
        while (has_room()) {
            const ssize_t result = ::recv(from_, buffer.data(), buffer.size(), MSG_DONTWAIT);
            if (result < 0 && errno == EAGAIN) return;
            const std::size_t size = result > 0 ? static_cast<std::size_t>(result) : 0;
            pieces_.push_back({std::max(now, opening_) + delay_, std::string(buffer.data(), size)});
            held_bytes_ += size;
            has_ended_ = size == 0;
            if (size < buffer.size()) return;
        }
    }
    void write(moment now) {
        while (next_due() <= now) {
            std::string& bytes = pieces_.front().bytes;
            const ssize_t size =
                bytes.empty() ? ::shutdown(to_, SHUT_WR) : ::send(to_, bytes.data(), bytes.size(), MSG_DONTWAIT | MSG_NOSIGNAL);
            if (size < 0) {
                if (errno != EAGAIN) abandon();
                return;
            }
            held_bytes_ -= static_cast<std::size_t>(size);
            bytes.erase(0, static_cast<std::size_t>(size));
            if (bytes.empty()) pieces_.pop_front();
        }
    }
    [[nodiscard]] pollfd input() const { return {has_room() ? from_ : -1, POLLIN, 0}; }
    [[nodiscard]] pollfd output() const { return {to_, POLLOUT, 0}; }
    [[nodiscard]] moment next_due() const { return pieces_.empty() ? moment::max() : pieces_.front().due; }
    [[nodiscard]] bool is_finished() const { return has_ended_ && pieces_.empty(); }
    void close() const { ::close(from_); }

private:
    struct piece {
        moment due;
        std::string bytes;  // empty for the end of the stream
    };

    [[nodiscard]] bool has_room() const { return !has_ended_ && held_bytes_ < max_held_bytes; }
    void abandon() {
        pieces_.clear();
        has_ended_ = true;
    }

    int from_, to_;
    nanoseconds delay_;
    moment opening_;
    std::deque<piece> pieces_;
    std::size_t held_bytes_ = 0;
    bool has_ended_ = false;
};

using connection = std::array<lane, 2>;

// `attach` is bind or connect. Returns -1 if it fails.
int loopback_socket(int port, int (*attach)(int, const sockaddr*, socklen_t)) {
    sockaddr_in address{};
    address.sin_family = AF_INET;
    address.sin_port = htons(static_cast<std::uint16_t>(port));
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    const int made = ::socket(AF_INET, SOCK_STREAM, 0);
    const int on = 1;
    ::setsockopt(made, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
    ::setsockopt(made, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
    if (attach(made, reinterpret_cast<const sockaddr*>(&address), sizeof address) == 0) return made;
    ::close(made);
    return -1;
}

class proxy {
public:
    proxy(int port, int target, nanoseconds round_trip)
        : listener_(loopback_socket(port, ::bind)), target_(target), round_trip_(round_trip) {
        if (listener_ < 0 || ::listen(listener_, SOMAXCONN) != 0) throw std::system_error(errno, std::system_category(), "cannot listen");
    }

    void pass() {
        wait();
        const moment now = steady_clock::now();
        auto event = events_.begin();
        for (connection& lanes : connections_)
            for (lane& one : lanes) {
                if ((event++)->revents != 0) one.read(now);
                one.write(now);
            }
        connections_.remove_if(close_if_finished);
        while (event->revents != 0 && ::poll(&*event, 1, 0) == 1) accept();
    }

private:
    // Leaves in events_ the input of each lane, then the listener, then the outputs that are blocked.
    void wait() {
        events_.clear();
        for (const connection& lanes : connections_)
            for (const lane& one : lanes) events_.push_back(one.input());
        events_.push_back({listener_, POLLIN, 0});
        const moment now = steady_clock::now();
        nanoseconds pause = std::chrono::milliseconds(999);
        for (const connection& lanes : connections_)
            for (const lane& one : lanes) {
                if (one.next_due() <= now)
                    events_.push_back(one.output());
                else
                    pause = std::min(pause, one.next_due() - now);
            }
        const timespec timeout{0, pause.count()};
        ::ppoll(events_.data(), events_.size(), &timeout, nullptr);
    }
    void accept() {
        const int client = ::accept(listener_, nullptr, nullptr);
        if (client < 0) throw std::system_error(errno, std::system_category(), "cannot accept a connection");
        const int server = loopback_socket(target_, ::connect);
        if (server < 0) {
            ::close(client);
            return;
        }
        const moment opening = steady_clock::now() + round_trip_;
        connections_.push_back({lane(client, server, round_trip_ / 2, opening), lane(server, client, round_trip_ / 2, opening)});
    }
    static bool close_if_finished(const connection& lanes) {
        if (!std::ranges::all_of(lanes, &lane::is_finished)) return false;
        std::ranges::for_each(lanes, &lane::close);
        return true;
    }

    int listener_, target_;
    nanoseconds round_trip_;
    std::list<connection> connections_;
    std::vector<pollfd> events_;
};

}  // namespace

int main(int argc, char** argv) try {
    if (argc != 4) throw std::runtime_error("usage: bench_delay PORT TARGET_PORT ROUND_TRIP_MS");
    proxy link(std::stoi(argv[1]), std::stoi(argv[2]), std::chrono::milliseconds(std::stoi(argv[3])));
    std::cout << "ready" << std::endl;
    while (true) {
        link.pass();
        std::this_thread::sleep_for(tick);
    }
} catch (const std::exception& error) {
    std::cerr << "bench_delay: " << error.what() << '\n';
    return 1;
}
