// Serves the Bridge service on one address, for all endpoints of the process that listen there.
#pragma once

#include "bridge/publish_stream.hpp"
#include "net/event_loop.hpp"
#include "transport/server.hpp"

#include <mutex>

namespace mqb::grpc::bridge {

// Threads: post() on any; the other public functions on any but the loop, which owns the private state.
class listener {
public:
    // Throws bad_config if the address is in use with other connection settings.
    static std::shared_ptr<listener> shared(const config& settings);

    explicit listener(const config& settings);
    ~listener();

    // Opens the port if necessary. Throws retry_later or bad_config.
    void add(topic& target);
    // Afterwards, neither the listener nor posted work uses the topic.
    void remove(topic& target);

    template <class Work>
    void post(Work&& work) {
        loop_.post(std::forward<Work>(work));
    }

private:
    // Starts the loop if necessary, and waits until it has run the work.
    void run(const std::function<void()>& work);
    call_handlers on_call(const call_ptr& stream, std::string_view path, const header_list& headers);
    call_handlers serve_publisher(const call_ptr& stream, const header_list& headers, bool is_unary);
    call_handlers serve_subscriber(const call_ptr& stream, const header_list& headers);
    void publish(publish_stream& publisher, const header_list& headers, std::string_view bytes);
    void describe_subscription(call& stream, const acknowledgement& query, const header_list& headers) const;
    ack_response acknowledge(const acknowledgement& ack, const header_list& headers);
    topic* find(std::string_view name) const;
    void tick(net::clock::time_point now);
    void warn(std::string_view text) const;

    const net::listen_address address_;
    const net::tls_settings tls_;
    const transport_options options_;
    std::mutex start_mutex_;
    net::event_loop loop_;
    server server_;
    std::vector<topic*> topics_;
    std::map<const call*, publish_stream> publishers_;
};

}  // namespace mqb::grpc::bridge
