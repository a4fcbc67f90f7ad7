// What each client endpoint needs: an event loop, a connection to the server and the current credentials.
#pragma once

#include "config.hpp"
#include "net/event_loop.hpp"
#include "net/secret_watch.hpp"
#include "transport/client.hpp"

#include <mqb/sdk/call.hpp>

namespace mqb::grpc {

// The loop runs from the first connect() until stop(), which the owner calls first in its destructor.
// Threads: start() and end_handshake() on the loop; cancel() and post() on any; the rest in the host's calls.
class channel {
public:
    // `on_tick` runs on the loop every 100 ms. Throws bad_config.
    channel(sdk::host_ref host, const config& settings, std::function<void(net::clock::time_point)> on_tick);
    ~channel() { stop(); }

    // Completes the request when the server has responded in HTTP/2. `on_connected` runs on the loop before that.
    sdk::status connect(sdk::connect_call& request, std::function<void()> on_connected = {});
    // The same, but the request stays open until `handshake` or its calls use end_handshake().
    sdk::status connect_with(sdk::connect_call& request, std::function<void()> handshake);
    void end_handshake(sdk::status result, std::string_view reason = {});
    // Completes `permissions` by a call that moves no message. Without `message`, the request stream is empty.
    sdk::status probe(sdk::control_call& request, std::string_view path, std::optional<std::string> message);
    // Does nothing unless the operation is the pending connect or probe.
    void cancel(std::uint64_t operation);
    void stop() { loop_.stop(); }
    // Waits for `work` on the loop. Does nothing if the loop is not running.
    void call(const std::function<void()>& work) {
        if (loop_.is_running()) loop_.call(work);
    }

    template <class Work>
    void post(Work&& work) {
        loop_.post(std::forward<Work>(work));
    }
    // Starts a call with the configured headers. A timeout of zero means none.
    call_ptr start(std::string_view path, std::chrono::milliseconds timeout, call_handlers handlers) {
        return client_.start(path, headers_, timeout, std::move(handlers));
    }

private:
    void refresh_secrets();
    void warn_of_risks() const;

    const sdk::host_ref host_;
    const std::function<void(net::clock::time_point)> on_tick_;
    config settings_;
    net::secret_watch secrets_;
    header_list headers_;
    net::event_loop loop_;
    client client_;
    sdk::operation<sdk::connect_call> connecting_;
    sdk::operation<sdk::control_call> probing_;
};

}  // namespace mqb::grpc
