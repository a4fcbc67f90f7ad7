// config: what a route file may say about an mqtt endpoint.
#pragma once

#include <mqb/sdk/broker/settings.hpp>
#include <mqb/sdk/broker/url.hpp>
#include <mqb/sdk/context.hpp>

namespace mqb::mqtt {

namespace broker = sdk::broker;

enum class version { v3, v5 };
enum class retention { never, as_received, always };

struct config : broker::settings {
    std::string url, topic;
    std::optional<std::string> client_id, reply_topic, psk, psk_identity;
    std::uint16_t queue_capacity, keep_alive_seconds;
    std::optional<std::uint16_t> max_inflight;
    std::optional<std::uint32_t> session_expiry_interval;
    std::uint32_t max_message_bytes;
    int qos;
    bool clean_session, ignore_stored;
    version protocol;
    retention retain;

    static constexpr auto options() {
        using sdk::option;
        return sdk::options(
                   option("url", &config::url)
                       .required()
                       .not_empty()
                       .uri_driver()
                       .doc("`mqtt://` or `tcp://host:1883`; `mqtts://` or `ssl://host:8883`."),
                   option("topic", &config::topic)
                       .not_empty()
                       .uri_path()
                       .doc("Unset: the name of the route. An input takes `+`, `#` and `$share/GROUP/…`."),
                   option("client_id", &config::client_id)
                       .not_empty()
                       .doc("Names the session. Unset: `mq-bridge-ROUTE`, of an output with `-out`."),
                   option("qos", &config::qos).by_default(1).doc("0, 1 or 2; any other is 1. An input subscribes with at most 1."),
                   option("protocol", &config::protocol)
                       .by_default("v5")
                       .value("v5", version::v5)
                       .value("v3", version::v3)
                       .doc("MQTT 5 or 3.1.1."),
                   option("clean_session", &config::clean_session)
                       .by_default(false)
                       .doc("The broker keeps nothing for an input that is away. An output is always clean."),
                   option("session_expiry_interval", &config::session_expiry_interval)
                       .doc("Seconds for which it does, in MQTT 5. Unset: 3600."),
                   option("keep_alive_seconds", &config::keep_alive_seconds)
                       .by_default(20)
                       .doc("Between pings: 5 at least, or 0 for none."),
                   option("queue_capacity", &config::queue_capacity).by_default(100).at_least(1).doc("The default of `max_inflight`."),
                   option("max_inflight", &config::max_inflight)
                       .at_least(1)
                       .doc("Messages that are unacknowledged at once, if the broker allows as many."),
                   option("ignore_stored", &config::ignore_stored)
                       .by_default(false)
                       .consumer_only()
                       .doc("Retained messages come to a new session only, not at each connect. MQTT 5."),
                   option("retain", &config::retain)
                       .by_default("never")
                       .value("never", retention::never)
                       .value("as_received", retention::as_received)
                       .value("always", retention::always)
                       .publisher_only()
                       .doc("The retain flag. `as_received`: what `mqtt.retain` says."),
                   option("max_message_bytes", &config::max_message_bytes)
                       .by_default("10 MiB")
                       .size()
                       .at_most(250 << 20)
                       .doc("A longer payload is not published."),
                   option("reply_topic", &config::reply_topic)
                       .publisher_only()
                       .doc("Where answers are expected. Unset: one of its own below `mqbridge/replies/`."),
                   option("psk_identity", &config::psk_identity).doc("For TLS with a pre-shared key in the place of certificates."),
                   option("psk", &config::psk).secret().doc("That key, in hex.")) +
               settings::options();
    }

    // All throw bad_config.
    void check(std::uint32_t side) const;
    broker::url server() const;
    // With what the URL and the route say; warns of risks.
    config in_route(const sdk::context& made) const;

    bool is_v5() const noexcept { return protocol == version::v5; }
    std::uint16_t window() const noexcept { return max_inflight.value_or(queue_capacity); }
};

// Not empty, and what a broker takes for a string. The library checks that only in part.
bool is_text(std::string_view text);
// One to publish to.
bool is_topic(const std::string& text);

}  // namespace mqb::mqtt
