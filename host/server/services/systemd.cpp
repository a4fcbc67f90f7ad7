#include "host/server/services/systemd.hpp"

#include "host/server/timers.hpp"
#include "host/unique_fd.hpp"

#include <mqb/base/descriptor_reserve.hpp>

#include <fmt/format.h>

#include <sys/socket.h>
#include <sys/un.h>
#include <cstdlib>

namespace mqb::host {

namespace {

long long number_in_environment(const char* name, long long otherwise) {
    const char* const text = std::getenv(name);
    return text == nullptr ? otherwise : std::strtoll(text, nullptr, 10);
}

}  // namespace

systemd_notifier::systemd_notifier(boost::asio::io_context& control) : timer_(control), status_timer_(control) {
    if (const char* const path = std::getenv("NOTIFY_SOCKET")) socket_ = path;
    if (socket_.starts_with('@')) socket_.front() = '\0';  // an abstract address
    const std::chrono::microseconds timeout{number_in_environment("WATCHDOG_USEC", 0)};
    if (timeout.count() >= 1000 && number_in_environment("WATCHDOG_PID", ::getpid()) == ::getpid()) feed_watchdog(timeout / 3);
}

void systemd_notifier::reloading() const {
    const auto now = std::chrono::duration_cast<std::chrono::microseconds>(std::chrono::steady_clock::now().time_since_epoch());
    send(fmt::format("RELOADING=1\nMONOTONIC_USEC={}", now.count()));
}

// Clears the status, which systemd would keep showing after the process has ended.
void systemd_notifier::stopping() {
    send("STOPPING=1");
    send("STATUS=");
    is_stopping_ = true;
}

void systemd_notifier::report_status(std::function<std::string()> describe_routes) {
    if (socket_.empty()) return;
    call_after(status_timer_, std::chrono::seconds{1}, [this, describe_routes = std::move(describe_routes)] {
        if (is_stopping_) return;
        const std::string line = describe_routes();
        if (line != status_) {
            const bool is_sent = send("STATUS=" + line);
            if (is_sent) status_ = line;
        }
        report_status(describe_routes);
    });
}

bool systemd_notifier::send(std::string_view state) const {
    sockaddr_un address{};
    if (socket_.empty() || socket_.size() > sizeof address.sun_path) return false;
    address.sun_family = AF_UNIX;
    socket_.copy(address.sun_path, socket_.size());
    const unique_fd socket{base::open_with_reserve([] { return ::socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0); })};
    return ::sendto(socket.get(), state.data(), state.size(), MSG_NOSIGNAL | MSG_DONTWAIT, reinterpret_cast<const sockaddr*>(&address),
                    static_cast<socklen_t>(offsetof(sockaddr_un, sun_path) + socket_.size())) >= 0;
}

void systemd_notifier::feed_watchdog(std::chrono::microseconds interval) {
    call_after(timer_, interval, [this, interval] {
        send("WATCHDOG=1");
        feed_watchdog(interval);
    });
}

}  // namespace mqb::host
