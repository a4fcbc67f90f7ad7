// config: what a route file may say about an amqp endpoint.
#pragma once

#include <mqb/sdk/broker/settings.hpp>
#include <mqb/sdk/broker/url.hpp>
#include <mqb/sdk/context.hpp>

namespace mqb::amqp {

namespace broker = sdk::broker;

struct config : broker::settings {
    std::string url, queue, exchange;
    bool subscribe_mode, no_persistence, no_declare_queue;
    std::uint16_t prefetch_count;

    static constexpr auto options() {
        using sdk::option;
        return sdk::options(
                   option("url", &config::url)
                       .required()
                       .not_empty()
                       .uri_driver()
                       .doc("`amqp[s]://user:password@host:port/vhost`, with `heartbeat` (10 s), `frame_max`, `connection_timeout` (ms), "
                            "`auth_mechanism` (`plain`, `external`)."),
                   option("queue", &config::queue).not_empty().doc("Unset: the name of the route. Of an output it is the routing key too."),
                   option("exchange", &config::exchange)
                       .by_default("")
                       .doc("Where an output publishes. It has to be there, and nothing is bound to it."),
                   option("subscribe_mode", &config::subscribe_mode)
                       .by_default(false)
                       .doc("A fanout exchange, named by `exchange` or `queue`. Each input has a queue of its own, for as long as it is "
                            "connected."),
                   option("prefetch_count", &config::prefetch_count)
                       .by_default(100)
                       .at_least(1)
                       .consumer_only()
                       .doc("Messages that are unacknowledged at once."),
                   option("no_persistence", &config::no_persistence).by_default(false).doc("Queue and messages do not outlive the broker."),
                   option("no_declare_queue", &config::no_declare_queue)
                       .by_default(false)
                       .doc("Takes the queue as it is, with whatever arguments.")) +
               settings::options();
    }

    // All throw bad_config.
    void check(std::uint32_t side) const;
    broker::url server() const;
    int number_in_url(const std::string& name, int standard) const;
    // With what the URL and the route say; warns of risks.
    config in_route(const sdk::context& made) const;
};

}  // namespace mqb::amqp
