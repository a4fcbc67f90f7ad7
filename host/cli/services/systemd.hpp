// The notifications of sd_notify(3): readiness, reloads, shutdown and the watchdog.
#pragma once

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>

#include <string>
#include <string_view>

namespace mqb::host {

// Does nothing unless NOTIFY_SOCKET is set. The watchdog is fed from the thread of `control`, so it fires if that thread hangs.
class systemd_notifier {
public:
    explicit systemd_notifier(boost::asio::io_context& control);

    void ready() const { send("READY=1"); }
    void reloading() const;
    void stopping() const { send("STOPPING=1"); }

private:
    void send(std::string_view state) const;
    void feed_watchdog(std::chrono::microseconds interval);

    std::string socket_;
    boost::asio::steady_timer timer_;
};

}  // namespace mqb::host
