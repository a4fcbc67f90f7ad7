// config: what a route file may say about an mqtt endpoint.
#pragma once

#include <mqb/sdk/broker/destination.hpp>
#include <mqb/sdk/broker/failover.hpp>
#include <mqb/sdk/broker/plain_headers.hpp>
#include <mqb/sdk/broker/settings.hpp>
#include <mqb/sdk/context.hpp>

namespace mqb::mqtt {

namespace broker = sdk::broker;

enum class version { v3, v5 };
enum class retention { never, as_received, always };

inline constexpr std::uint16_t min_default_window = 100;
inline constexpr std::uint32_t endless_session = UINT32_MAX;  // as a session expiry

struct tls_settings : broker::tls_settings {
    std::optional<std::string> alpn;

    static constexpr auto options() {
        return broker::tls_settings::options() +
               sdk::options(sdk::option("alpn", &tls_settings::alpn)
                                .not_empty()
                                .doc("The protocol name that the TLS handshake offers with ALPN, such as `x-amzn-mqtt-ca`."));
    }
};

struct will_settings {
    std::string topic, payload;
    int qos = 1;
    bool retain = false;

    static constexpr auto options() {
        using sdk::option;
        return sdk::options(
            option("topic", &will_settings::topic).required().not_empty().doc("The topic of the last will."),
            option("payload", &will_settings::payload).doc("The payload of the last will. The default is empty."),
            option("qos", &will_settings::qos).by_default(1).at_least(0).at_most(2).doc("The quality of service of the last will."),
            option("retain", &will_settings::retain).by_default(false).doc("Makes the broker retain the last will."));
    }
};

struct config : broker::settings, broker::header_settings {
    tls_settings tls;  // hides that of the base, whose functions must be called through common()
    std::optional<will_settings> last_will;
    std::string url;
    sdk::name_field topic;
    std::optional<std::string> client_id, reply_topic, psk, psk_identity;
    std::optional<bool> unique_client_id, ignore_stored;
    std::chrono::seconds keep_alive;
    std::optional<std::uint16_t> max_in_flight, queue_capacity;
    std::optional<std::chrono::seconds> session_expiry;
    std::uint32_t max_message_bytes;
    int qos;
    bool resume, live_only, envelope, overlap_requests;
    bool clean_session;  // of an output, which accepts the option and always has a clean session
    version protocol;
    retention retain;
    std::uint16_t default_window = min_default_window;  // set by in_route()

    // Those of every broker, with this plugin's `tls`.
    static constexpr auto common_options() {
        const auto adapted = []<class Option>(const Option& common) {
            if constexpr (std::same_as<typename Option::member_type, broker::tls_settings>)
                return sdk::option("tls", &config::tls)
                    .doc(
                        "TLS settings: `required`, `ca_file`, `cert_file`, `key_file`, `cert_password`, `accept_invalid_certs` and "
                        "`alpn`.");
            else
                return common;
        };
        return std::apply([&](const auto&... common) { return sdk::options(adapted(common)...); }, settings::options().all);
    }
    static constexpr auto options() {
        using sdk::option;
        return sdk::options(
                   option("url", &config::url)
                       .comma_list()
                       .required()
                       .not_empty()
                       .uri_driver()
                       .address("server")
                       .doc("The broker, as `mqtt://host:1883` or `mqtts://host:8883` (also `tcp://` and `ssl://`). For WebSocket, use "
                            "`ws://host/mqtt` or `wss://host/mqtt`. It can be a list of brokers."),
                   option("topic", &config::topic)
                       .required()
                       .not_empty()
                       .or_list()
                       .destination("/")
                       .uri_path()
                       .address("name /+#")
                       .warns(R"([{"limit":true,"matches":"$share/*","sides":["consumer"],"without":["session_expiry","resume"],"text":)"
                              R"("with MQTT 5, a session with a shared subscription expires after an hour, with its messages; )"
                              R"(for longer outages, set session_expiry"}])")
                       .doc("The topic. On an output, it can be a template. On an input, it is a filter or a list of filters, which can "
                            "use `+`, `#` and `$share/GROUP/…`, and a message's topic is in the metadata `mqb.src.topic`."),
                   option("client_id", &config::client_id)
                       .consumer_alias("group")
                       .not_empty()
                       .doc("The client id, under which the broker keeps an input's session. The default is `mq-bridge-ROUTE`, followed by "
                            "`-out` on an output. It does not make inputs share messages; for that, subscribe to `$share/GROUP/…`."),
                   option("unique_client_id", &config::unique_client_id)
                       .publisher_only()
                       .doc("Appends a random part to the client id, so that several hosts with the same route do not disconnect each "
                            "other. It is on unless `client_id` is set."),
                   option("qos", &config::qos)
                       .by_default(1)
                       .warns(
                           R"([{"is":"0","loss":true,"text":"messages with QoS 0 are not acknowledged"},)"
                           R"({"limit":true,"above":0,"sides":["consumer"],"text":"the broker drops messages beyond its queue limit for )"
                           R"(the session, by default 1,000 in Mosquitto, and a crash of the broker loses those that it has not saved; )"
                           R"(MQTT reports neither"}])")
                       .doc(
                           "The quality of service: 0, 1 or 2. Any other value means 1. An input subscribes with QoS 1 even if this is 2."),
                   option("protocol", &config::protocol)
                       .by_default("v5")
                       .value("v5", version::v5)
                       .value("v3", version::v3)
                       .doc("The protocol version: MQTT 5 or 3.1.1."),
                   option("envelope", &config::envelope)
                       .by_default(false)
                       .publisher_only()
                       .doc("With `protocol: v3`, sends a message that has metadata as a JSON envelope with both payload and metadata. "
                            "With `false`, the payload is sent unchanged and the metadata is dropped."),
                   option("resume", &config::resume)
                       .by_default(true)
                       .consumer_only()
                       .warns(R"([{"is":"false","loss":true,"text":"the broker discards the session when the connection ends"}])")
                       .doc("Whether the broker keeps the input's session, and queues messages, while the input is disconnected."),
                   option("clean_session", &config::clean_session)
                       .by_default(false)
                       .publisher_only()
                       .doc("Changes nothing, because an output always uses a clean session."),
                   option("session_expiry", &config::session_expiry)
                       .at_most(std::chrono::seconds(UINT32_MAX))
                       .warns(
                           R"([{"with":{"resume":"false"},"text":"has no effect with resume: false"},)"
                           R"({"with":{"clean_session":"true"},"text":"has no effect with clean_session: true"},)"
                           R"({"with":{"protocol":"v3"},"text":"has no effect with protocol: v3"},)"
                           R"({"is":"0","sides":["consumer"],"loss":true,"text":"the broker discards the session when the connection ends"}])")
                       .doc("How long an MQTT 5 broker keeps the session of a disconnected input. By default the session does not expire, "
                            "except after `1h` with a shared subscription."),
                   option("overlap_requests", &config::overlap_requests)
                       .by_default(false)
                       .consumer_only()
                       .doc("Lets the input read further messages while a request waits for its response, and send each reply at once. It "
                            "is turned on in an unordered route whose output has `request_reply`."),
                   option("keep_alive", &config::keep_alive)
                       .by_default(std::chrono::seconds(20))
                       .at_most(std::chrono::seconds(UINT16_MAX))
                       .doc("The interval between keep-alive pings. A value below 5 seconds means 5 seconds, and 0 turns the pings off."),
                   option("queue_capacity", &config::queue_capacity)
                       .at_least(1)
                       .warns(R"([{"with":{"max_in_flight":"*"},"text":"has no effect, because max_in_flight is set"}])")
                       .doc("Sets the maximum number of unacknowledged messages if `max_in_flight` is not set."),
                   option("max_in_flight", &config::max_in_flight)
                       .at_least(1)
                       .doc("The maximum number of unacknowledged messages, if the broker allows that many. The default is 100, or more "
                            "with MQTT 5 and QoS 1."),
                   option("ignore_stored", &config::ignore_stored)
                       .consumer_only()
                       .doc("Receives the broker's retained messages only when the subscription is new, instead of at every connect. It is "
                            "on unless `qos` is 0."),
                   option("live_only", &config::live_only)
                       .by_default(false)
                       .consumer_only()
                       .doc("Skips the retained messages that the broker sends when the input subscribes. Messages that are published "
                            "during the session still arrive, even if they have the retain flag."),
                   option("retain", &config::retain)
                       .by_default("never")
                       .value("never", retention::never)
                       .value("as_received", retention::as_received)
                       .value("always", retention::always)
                       .publisher_only()
                       .doc("Whether published messages get the retain flag. `as_received` sets it if the metadata `mqtt.retain` is true, "
                            "as it is for a retained message from an MQTT input."),
                   option("max_message_bytes", &config::max_message_bytes)
                       .by_default("10 MiB")
                       .size()
                       .at_most(250 << 20)
                       .doc("The maximum size of a payload. A larger message is rejected instead of published."),
                   option("reply_topic", &config::reply_topic)
                       .publisher_only()
                       .doc("With `request_reply`, the topic on which the output receives the responses. The default is a unique topic "
                            "below `mqbridge/replies/`."),
                   option("last_will", &config::last_will)
                       .doc("A message that the broker publishes if the connection ends without an orderly stop: `topic`, `payload`, "
                            "`qos` and `retain`."),
                   option("psk_identity", &config::psk_identity).doc("The identity for TLS with a pre-shared key instead of certificates."),
                   option("psk", &config::psk).secret().doc("The pre-shared key for TLS, in hexadecimal. It needs `psk_identity`.")) +
               header_options() + common_options();
    }
    // The base, with the shared part of `tls`.
    broker::settings common() const;

    // All throw bad_config.
    void check(std::uint32_t side) const;
    // The `path` of a WebSocket server is its request target, as written. That of any other is empty.
    std::vector<broker::url> servers() const;
    // The address under which a session is recorded in the state directory. Two spellings of the local broker share it.
    std::string identity_of(broker::url server) const;
    // With the defaults that depend on the route; warns of risks.
    config in_route(const sdk::context& made) const;
    // With the credentials and the scheme of one server's URL.
    config for_server(const broker::url& server) const;
    // For a further client beside the endpoint's own, which leaves nothing on the broker when it ends.
    config without_traces() const;

    bool is_v5() const noexcept { return protocol == version::v5; }
    bool has_shared_subscription() const;
    std::uint32_t session_expiry_seconds() const;
    // With QoS 0 the broker queues nothing, so only the retained messages show what has changed since the last connection.
    bool skips_repeated_retained() const noexcept { return ignore_stored.value_or(qos != 0); }
    int keep_alive_seconds() const noexcept { return static_cast<int>(keep_alive.count()); }
    // Only an MQTT 5 broker announces its own limit; others may disconnect a client that exceeds it.
    bool has_automatic_window() const noexcept { return !max_in_flight && !queue_capacity && is_v5() && qos == 1; }
    // The limit of a connection, which cannot change while it is open.
    std::uint16_t window() const noexcept { return max_in_flight.value_or(queue_capacity.value_or(default_window)); }
};

// Not empty, and what a broker takes for a string. The library checks that only in part.
bool is_text(std::string_view text);
// One to publish to.
bool is_topic(const std::string& text);
// One to subscribe to.
bool is_filter(const std::string& text);
// For a server of config::servers().
inline bool is_websocket(const broker::url& server) noexcept { return !server.path.empty(); }

}  // namespace mqb::mqtt
