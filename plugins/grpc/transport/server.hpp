// Accepts gRPC calls on one port.
#pragma once

#include "net/listen_address.hpp"
#include "net/settings.hpp"
#include "transport/call.hpp"

namespace mqb::net {
class event_loop;
}

namespace mqb::grpc {

// Threads: that of its loop. It may be constructed on any, and destroyed on any once the loop has stopped. The loop must outlive it.
class server {
public:
    struct callbacks {
        // Returns the handlers of a new call. It may finish the call at once. `path` is "/package.Service/Method".
        std::function<call_handlers(const call_ptr& call, std::string_view path, const header_list& headers)> on_call;
        std::function<void(std::string_view)> on_warning;
    };

    // `tls.cert_file` enables TLS, and a renewed certificate is followed. Throws bad_config.
    server(net::event_loop& loop, const net::tls_settings& tls, const transport_options& options, callbacks events);
    // Closes the connections without running any handler.
    ~server();

    // Throws retry_later or bad_config.
    void open(const net::listen_address& address);
    // Stops listening and sends GOAWAY. Each connection closes when its calls have ended and its output is written.
    void shut_down();
    // False once all that the calls have queued is written. Wait for that, with a limit, before stopping the loop.
    bool has_pending_output() const;
    // Call it from the loop's on_tick.
    void tick(std::chrono::steady_clock::time_point now);

private:
    struct state;
    std::unique_ptr<state> state_;
};

}  // namespace mqb::grpc
