// What an endpoint with server_mode is to its listener: a name, credentials and subscribers.
#pragma once

#include "bridge/subscriber_set.hpp"
#include "config.hpp"
#include "net/secret_watch.hpp"

namespace mqb::grpc::bridge {

struct publication;

// Without surrounding spaces, and "default" if it is empty.
std::string_view topic_name(std::string_view given) noexcept;

// Threads: that of the listener's loop.
class topic {
public:
    topic(sdk::host_ref log, const config& settings, std::vector<std::string> durable_names = {});
    virtual ~topic() = default;

    // True if the headers of a call have every configured credential.
    bool admits(const header_list& headers) const;
    void tick(std::chrono::steady_clock::time_point now);

    // Takes a well-formed message, and responds to `request` now or later.
    virtual void publish(const std::shared_ptr<publication>& request, std::string_view bytes) = 0;
    // The publisher no longer waits for the route.
    virtual void on_abandoned(const publication& /*request*/) {}
    virtual void on_acknowledged() {}

    const sdk::host_ref host;
    const std::string name;
    const std::chrono::milliseconds timeout;
    subscriber_set subscribers;

private:
    virtual void on_tick(std::chrono::steady_clock::time_point now) = 0;

    config settings_;
    net::secret_watch secrets_;
};

}  // namespace mqb::grpc::bridge
