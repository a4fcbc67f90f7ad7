// The notifications of sd_notify(3): readiness, reloads, shutdown, the status and the watchdog.
#pragma once

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>

#include <functional>
#include <string>
#include <string_view>

namespace mqb::host {

// Does nothing unless NOTIFY_SOCKET is set. The watchdog is fed from the thread of `control`, so it fires if that thread hangs.
class systemd_notifier {
public:
    explicit systemd_notifier(boost::asio::io_context& control);

    void ready() const { send("READY=1"); }
    void reloading() const;
    void stopping();
    // Sends the line that `describe_routes` returns, once a second if it has changed.
    void report_status(std::function<std::string()> describe_routes);

private:
    bool send(std::string_view state) const;
    void feed_watchdog(std::chrono::microseconds interval);

    std::string socket_;
    boost::asio::steady_timer timer_;
    boost::asio::steady_timer status_timer_;
    std::string status_;
    bool is_stopping_ = false;
};

}  // namespace mqb::host
