// config: what a route file may say about an amqp endpoint.
#pragma once

#include <mqb/sdk/broker/destination.hpp>
#include <mqb/sdk/broker/failover.hpp>
#include <mqb/sdk/broker/pending_first.hpp>
#include <mqb/sdk/broker/plain_headers.hpp>
#include <mqb/sdk/broker/settings.hpp>
#include <mqb/sdk/broker/start_position.hpp>
#include <mqb/sdk/context.hpp>

namespace mqb::amqp {

namespace broker = sdk::broker;

// Of an exchange, a queue or a binding.
using arguments = std::map<std::string, sdk::json_value>;

struct config : broker::settings, broker::header_settings {
    std::string url;
    sdk::name_field queue, exchange;
    std::optional<sdk::name_field> routing_key;
    std::optional<std::string> exchange_type, queue_type, start, sasl_mechanism;
    std::vector<std::string> bindings;
    arguments exchange_arguments, queue_arguments, binding_arguments;
    bool resume, subscribe_mode, persistent, create, mandatory, pending_first;
    static constexpr std::uint16_t initial_prefetch = 100, max_adaptive_prefetch = 5000;
    std::optional<std::uint16_t> max_in_flight;
    std::uint32_t max_destinations;
    bool has_default_exchange_type = false;  // in_route() has set exchange_type

    static constexpr auto options() {
        using sdk::option;
        constexpr std::string_view scalar = R"("type":["string","integer","boolean"])";
        constexpr std::string_view needs_declaring = R"([{"with":{"create":"false"},"text":"has no effect with create: false"}])";
        return sdk::options(
                   option("url", &config::url)
                       .required()
                       .not_empty()
                       .comma_list()
                       .uri_driver()
                       .address("server")
                       .doc("The server, as `amqp[s]://user:password@host:port/vhost`. Separate several servers with commas. The URL "
                            "accepts the parameters `heartbeat` (10 s), `frame_max`, `connection_timeout` (ms) and `auth_mechanism` "
                            "(`plain` or `external`)."),
                   option("queue", &config::queue)
                       .not_empty()
                       .destination(".*#")
                       .address("name .*#")
                       .doc("The queue to read or write. It is required, except with `routing_key`, or with `exchange` and `resume: "
                            "false`. On an output, it can be a template, and it is also the routing key unless `routing_key` is set. An "
                            "input puts each message's routing key in the metadata `mqb.src.amqp_routing_key`."),
                   option("exchange", &config::exchange)
                       .by_default("")
                       .destination()
                       .any_name()
                       .address("scope")
                       .warns(
                           R"([{"sides":["consumer"],"without":["bindings","binding_arguments","resume","subscribe_mode"],"text":"has no effect on an input without bindings; to bind the queue, add a list such as bindings: [order.#]"}])")
                       .doc("The exchange that an output publishes to, or that an input binds its queue to with `bindings`. On an output, "
                            "it can be a template."),
                   option("exchange_type", &config::exchange_type)
                       .not_empty()
                       .doc("Creates a missing exchange with this type, such as `topic`, `direct`, `fanout` or `headers`. Without this "
                            "option, the exchange must exist."),
                   option("exchange_arguments", &config::exchange_arguments)
                       .schema(scalar)
                       .doc("The arguments with which the exchange is declared, such as `alternate-exchange` or `x-delayed-type`."),
                   option("routing_key", &config::routing_key)
                       .destination(".*#")
                       .any_name()
                       .publisher_only()
                       .address("name .*#")
                       .doc("The routing key of the published messages, which can be a template. If it is set, the output creates a queue "
                            "only if `queue` is set too."),
                   option("bindings", &config::bindings)
                       .consumer_only()
                       .address("name .*#")
                       .doc("The binding keys, such as `order.#`, with which the input binds its queue to `exchange`."),
                   option("binding_arguments", &config::binding_arguments)
                       .schema(scalar)
                       .consumer_only()
                       .doc("The arguments of the bindings, such as `x-match` and header values for a headers exchange."),
                   option("queue_type", &config::queue_type)
                       .value("classic")
                       .value("quorum")
                       .value("stream")
                       .warns(R"([{"is":"stream","sides":["consumer"],"local_state":"state_directory",)"
                              R"("text":"the position in the stream is saved in the state directory"}])")
                       .doc("The type of the queue that the endpoint creates or expects. The default is the broker's."),
                   option("queue_arguments", &config::queue_arguments)
                       .schema(scalar)
                       .warns(needs_declaring)
                       .doc("The arguments with which the queue is declared, such as `x-dead-letter-exchange`."),
                   option("start", &config::start)
                       .consumer_only()
                       .warns(R"([{"without":["queue_type"],"with":{"create":"false"},"local_state":"state_directory",)"
                              R"("text":"the position in the stream is saved in the state directory"}])")
                       .doc("Where the input starts in a RabbitMQ stream if it has no saved position: `earliest` (the default), `latest`, "
                            "an offset or an RFC 3339 time."),
                   option("resume", &config::resume)
                       .by_default(true)
                       .consumer_only()
                       .warns(R"([{"is":"false","loss":true,"text":"the input's queue is deleted when its connection ends"}])")
                       .doc("Whether the input reads a queue that keeps messages while it is stopped. With `false`, it binds a temporary "
                            "queue to an exchange, and receives messages only while it is connected."),
                   option("subscribe_mode", &config::subscribe_mode)
                       .by_default(false)
                       .warns(
                           R"([{"is":"true","sides":["consumer"],"loss":true,"text":"the input's queue is deleted when its connection ends"}])")
                       .doc("Broadcasts each message to all connected inputs, each of which has its own temporary queue. Unless you set "
                            "bindings or a routing key, it uses a fanout exchange with the name in `exchange` or `queue`. On an input, it "
                            "is the same as `resume: false`."),
                   option("max_in_flight", &config::max_in_flight)
                       .warns(R"([{"unset":true,"held_default":100}])")
                       .at_least(1)
                       .consumer_only()
                       .doc("The prefetch count: the maximum number of unacknowledged messages. By default it adapts to the round trip and "
                            "the rate, from 100 to 5000."),
                   broker::pending_first_option(&config::pending_first),
                   option("persistent", &config::persistent)
                       .by_default(true)
                       .doc("Declares a durable queue and publishes persistent messages, which survive a restart of the broker."),
                   option("create", &config::create)
                       .by_default(true)
                       .doc("Creates the queue if it is missing. An existing queue must match `queue_type` and `queue_arguments` if one of "
                            "them is set. With `false`, the queue must exist, and can have any type and arguments."),
                   option("mandatory", &config::mandatory)
                       .by_default(true)
                       .publisher_only()
                       .warns(R"([{"is":"false","loss":true,"text":"the broker confirms messages that it routes to no queue"}])")
                       .doc("Treats a message that no queue takes as failed. With `false`, the broker discards such a message. Set it to "
                            "`false` for a delayed-message exchange, which returns every message."),
                   option("sasl_mechanism", &config::sasl_mechanism)
                       .value("plain")
                       .value("external")
                       .doc("How to log in: `plain` (the default) uses the user name and password, and `external` uses the TLS client "
                            "certificate."),
                   broker::max_destinations_option(&config::max_destinations)) +
               header_options() + settings::options();
    }

    // All throw bad_config.
    void check(std::uint32_t side) const;
    std::vector<broker::url> servers() const;
    // With the defaults that depend on the route; warns of risks.
    config in_route(const sdk::context& made) const;

    bool has_single_active_consumer() const {
        const auto argument = queue_arguments.find("x-single-active-consumer");
        return create && argument != queue_arguments.end() && argument->second.boolean;
    }
    bool broadcasts() const noexcept { return subscribe_mode || !resume; }
    std::string_view broadcast_setting() const noexcept { return resume ? "subscribe_mode: true" : "resume: false"; }
    bool has_queue_settings() const noexcept { return queue_type || !queue_arguments.empty(); }
    bool binds() const noexcept { return !bindings.empty() || !binding_arguments.empty(); }
};

// Throws bad_config.
int number_in_url(const broker::url& server, const std::string& name, int standard);

}  // namespace mqb::amqp
