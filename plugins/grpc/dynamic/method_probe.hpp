// The control `permissions` for a described method.
#pragma once

#include "dynamic/remote_method.hpp"

namespace mqb::grpc::dynamic {

// It resolves the method, opens a call without a request, and cancels it unless the server refuses its headers first. The server thus
// never runs the method. One that streams its requests would run at once, so it is not called.
// Threads: start() in the host's call; the rest on the channel's loop.
class method_probe {
public:
    method_probe(channel& link, remote_method& target) : channel_(link), method_(target) {}

    // `check` runs when the method is known, and throws if the endpoint cannot use it.
    sdk::status start(sdk::control_call& request, std::function<void()> check);
    void tick(net::clock::time_point now);
    void cancel(std::uint64_t operation);

private:
    void open_call();
    void complete(sdk::status result, std::string_view reason = {});

    channel& channel_;
    remote_method& method_;
    sdk::operation<sdk::control_call> operation_;
    call_ptr call_;
    net::clock::time_point deadline_;
};

}  // namespace mqb::grpc::dynamic
