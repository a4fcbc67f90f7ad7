// A port with its thread and connections, shared by the routes that listen on the same address.
#pragma once

#include "net/acceptor.hpp"
#include "net/tls.hpp"
#include "server/connection.hpp"
#include "server/service.hpp"

namespace mqb::http {

class listener {
public:
    // Threads: any but the listener's own.

    // Requests for the service get 503 until it is opened.
    static std::shared_ptr<listener> join(const std::shared_ptr<service>& one);
    listener();
    ~listener();

    // Throws retry_later, or bad_config if it conflicts with another service.
    void open(service& one);
    void stop(const std::shared_ptr<service>& one);
    void leave(service& one);
    net::event_loop& loop() noexcept { return loop_; }

    // Threads: the listener's own.

    // Null if the request has been answered.
    std::shared_ptr<exchange> begin(const request_head& head, responder& to, std::int32_t stream);
    void add(const std::shared_ptr<connection>& one);
    void on_closed();
    // An idle listener has no tick. Call this before anything that needs a time limit, the date, a secret or the certificate.
    void wake();
    protocols accepted_protocols() const noexcept { return settings_.server_protocol; }
    std::chrono::milliseconds header_timeout() const noexcept { return std::chrono::milliseconds(settings_.header_read_timeout_ms); }
    std::chrono::milliseconds idle_timeout() const noexcept { return std::chrono::milliseconds(settings_.idle_timeout_ms); }
    const std::string& date() const noexcept { return date_; }

private:
    void add_service(const std::shared_ptr<service>& one);
    std::vector<std::shared_ptr<service>> services() const;
    void listen(service& first);
    void refresh_certificate();
    void check_sharing(const service& one) const;
    void accept(net::tcp_socket socket);
    void close_if_unused();
    void tick(net::clock::time_point now);
    void rest_if_idle();
    void update_date();
    void warn(std::string_view text) const;

    config settings_;  // of the service that has opened the port; the others agree in its options
    net::event_loop loop_;
    std::mutex start_mutex_;  // for starting the loop and asking whether it runs
    mutable std::mutex services_mutex_;
    std::vector<std::shared_ptr<service>> services_;  // a closed one stays, so that its path gives 503 and not 404
    std::optional<net::server_tls> tls_;
    net::acceptor acceptor_;
    std::vector<std::shared_ptr<connection>> connections_;  // a closed one stays until the next tick
    std::atomic<std::size_t> open_connections_{0};
    std::string date_;
    std::time_t date_time_ = 0;
    bool had_activity_ = false;  // since the previous tick
};

}  // namespace mqb::http
