// Makes gRPC calls to one server. It connects on demand, and again after a failure or GOAWAY. It never repeats a call.
#pragma once

#include "net/settings.hpp"
#include "transport/call.hpp"

namespace mqb::net {
class event_loop;
}

namespace mqb::grpc {

struct client_target {
    std::string host, port, authority;
    bool has_tls = false;

    // Takes `host:port` or a URL with the scheme http, https, grpc or grpcs. `tls.required` also selects TLS. Throws bad_config.
    static client_target parse(std::string_view url, const net::tls_settings& tls);
};

// Threads: that of its loop. It may be constructed on any, and destroyed on any once the loop has stopped. The loop must outlive it.
class client {
public:
    // Throws bad_config.
    client(net::event_loop& loop, std::string_view url, const net::tls_settings& tls, const transport_options& options);
    // Closes the connections without running any handler.
    ~client();

    // Calls `done`, later, when the server has answered in HTTP/2 or the attempt has failed. start() does not need it.
    void connect(std::function<void(const call_status&)> done);
    // `path` is "/package.Service/Method". A timeout of zero means none.
    call_ptr start(std::string_view path, const header_list& headers, std::chrono::milliseconds timeout, call_handlers handlers);
    // Call it from the loop's on_tick.
    void tick(std::chrono::steady_clock::time_point now);

private:
    struct state;
    std::unique_ptr<state> state_;
};

}  // namespace mqb::grpc
