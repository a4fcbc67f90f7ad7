// The options of an amqp1 endpoint.
#pragma once

#include "http_client/oauth2.hpp"
#include "message/options.hpp"

#include <mqb/sdk/broker/destination.hpp>
#include <mqb/sdk/broker/failover.hpp>
#include <mqb/sdk/broker/pending_first.hpp>
#include <mqb/sdk/context.hpp>

namespace mqb::amqp1 {

struct azure_settings {
    std::optional<std::string> connection_string, token;
    std::optional<http_client::oauth2_settings> oauth2;
    std::optional<std::uint32_t> token_lifetime_ms;

    static constexpr auto options() {
        using sdk::option;
        using self = azure_settings;
        return sdk::options(
            option("connection_string", &self::connection_string)
                .secret()
                .not_empty()
                .doc("The connection string of a shared access policy. It replaces `url`."),
            option("token_lifetime", &self::token_lifetime_ms)
                .duration()
                .at_least(1000)
                .doc("The lifetime of the tokens that are signed with the key in `connection_string`. The default is one hour."),
            option("token", &self::token)
                .secret()
                .not_empty()
                .doc(
                    "A JWT or a shared access signature for Azure Service Bus. With `${file:…}`, a replaced token is used within seconds."),
            option("oauth2", &self::oauth2).doc("Fetches tokens from Microsoft Entra ID with a client secret."));
    }
};

struct config : broker::settings, message_options {
    std::optional<std::string> url, subscription, client_id, selector, reply_queue, virtual_host, sasl_mechanism;
    sdk::name_field queue, topic;
    std::optional<azure_settings> azure;
    // The short forms of azure.token and azure.oauth2.
    std::optional<std::string> token;
    std::optional<http_client::oauth2_settings> oauth2;
    std::optional<std::uint32_t> max_in_flight;
    std::uint32_t idle_timeout_ms = 0, max_destinations = 0;
    bool shared = false, pending_first = true;
    bool resume = true;  // the surface turns it into `group`

    static constexpr auto options() {
        using sdk::option;
        return sdk::options(
                   option("url", &config::url)
                       .not_empty()
                       .comma_list()
                       .uri_driver()
                       .suggested("amqp://localhost:5672")
                       .address("server")
                       .doc("The server, as `amqp[s]://user:password@host:port`. Separate several servers with commas. Required unless "
                            "`azure.connection_string` is set."),
                   option("queue", &config::queue)
                       .not_empty()
                       .destination("/:")
                       .address("name")
                       .doc("The name of the queue. It is required unless `topic` is set, or `azure.connection_string` names one. On an "
                            "output, it can be a template."),
                   option("topic", &config::topic)
                       .not_empty()
                       .destination("/:.*#")
                       .address("name .*#")
                       .warns(R"([{"sides":["consumer"],"without":["group"],"loss":true,)"
                              R"("text":"without a group, the input receives messages only while it is connected"}])")
                       .doc("The name of a topic to use instead of a queue. On an output, it can be a template."),
                   option("group", &config::subscription)
                       .alias("subscription")
                       .not_empty()
                       .consumer_only()
                       .doc("The name of a durable subscription to `topic`."),
                   option("resume", &config::resume)
                       .by_default(true)
                       .consumer_only()
                       .doc("Whether the input reads `topic` through a durable subscription. With `false`, it receives messages only while "
                            "it is connected."),
                   option("shared", &config::shared)
                       .by_default(false)
                       .consumer_only()
                       .doc("Makes the subscription to `topic` a shared one, so that several inputs or JMS consumers divide its messages "
                            "among them."),
                   option("client_id", &config::client_id)
                       .not_empty()
                       .doc("The container id, which is the JMS client id. The default is `mqbridge` for an unshared subscription, and "
                            "otherwise a generated one."),
                   option("selector", &config::selector)
                       .not_empty()
                       .consumer_only()
                       .doc("A JMS message selector, such as `region = 'EU' AND amount > 100`."),
                   option("max_in_flight", &config::max_in_flight)
                       .warns(R"([{"unset":true,"without":["azure","token","oauth2"],"held_default":1000}])")
                       .at_least(1)
                       .at_most(65535)
                       .consumer_only()
                       .doc("The maximum number of unacknowledged messages. By default, it adapts to the round-trip time and the message "
                            "rate, from 1000 to 5000. With `azure`, the default is 100."),
                   broker::pending_first_option(&config::pending_first),
                   option("reply_queue", &config::reply_queue)
                       .not_empty()
                       .publisher_only()
                       .doc("The queue for the responses of `request_reply`, which only this output may read. The default is a temporary "
                            "queue."),
                   broker::max_destinations_option(&config::max_destinations),
                   option("sasl_mechanism", &config::sasl_mechanism)
                       .value("plain")
                       .value("external")
                       .value("anonymous")
                       .doc("The SASL mechanism for authentication. The default is `plain` with a user name, otherwise `external` with a "
                            "client certificate, and otherwise `anonymous`."),
                   option("virtual_host", &config::virtual_host)
                       .not_empty()
                       .doc("The host name that the connection requests. For RabbitMQ, write `vhost:NAME`."),
                   option("idle_timeout", &config::idle_timeout_ms)
                       .duration()
                       .by_default(30000)
                       .at_least(1000)
                       .doc("The connection counts as lost when the server sends no heartbeat for this long."),
                   option("azure", &config::azure).doc("Connects to Azure Service Bus with `connection_string`, `token` or `oauth2`."),
                   option("token", &config::token)
                       .secret()
                       .not_empty()
                       .doc("A JWT or a shared access signature for Azure Service Bus, as in `azure.token`. With `${file:…}`, a replaced "
                            "token is used within seconds."),
                   option("oauth2", &config::oauth2)
                       .doc("Fetches tokens for Azure Service Bus from Microsoft Entra ID with a client secret, as `azure.oauth2` does.")) +
               encoding_options() + header_options() + settings::options();
    }

    // These throw bad_config.
    void check(std::uint32_t side) const;
    std::vector<broker::url> servers() const;
    // The only SASL mechanism that a login may use, by its name in the protocol.
    std::string mechanism_for(const broker::url& server) const;
    // Adds the defaults that depend on the route, and warns of risks.
    config in_route(const sdk::context& context) const;

    bool is_azure() const noexcept { return azure || token || oauth2; }
    // With the short forms merged in. It is a copy, because reread_secrets updates each option where the file wrote it.
    azure_settings azure_login() const;
    const sdk::name_field& destination() const noexcept { return topic.is_set() ? topic : queue; }
    const char* destination_option() const noexcept { return topic.is_set() ? "topic" : "queue"; }
    std::uint32_t max_unsettled() const noexcept { return max_in_flight.value_or(is_azure() ? 100 : 5000); }
    bool has_durable_source() const noexcept { return !topic.is_set() || subscription; }
};

}  // namespace mqb::amqp1
