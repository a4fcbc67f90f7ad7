// The options of the websocket endpoint.
#pragma once

#include "net/listen_address.hpp"
#include "net/path_pattern.hpp"
#include "net/settings.hpp"

namespace mqb::websocket {

struct remote_url {
    std::string host, port, authority, target;
    bool is_tls = false;
};

struct heartbeat_settings {
    std::string message;
    std::optional<std::string> reply;
    std::uint32_t interval_ms = 0;

    static constexpr auto options() {
        using sdk::option;
        using self = heartbeat_settings;
        return sdk::options(
            option("message", &self::message).required().doc("The text message to send as a heartbeat."),
            option("interval", &self::interval_ms).duration().required().at_least(100).doc("The time between two heartbeats."),
            option("reply", &self::reply).doc("The other side's response to a heartbeat. A received message that equals it is discarded."));
    }
};

struct config : net::settings {
    std::string url, mode, message_id_header;
    std::optional<std::string> path, subprotocol;
    std::map<std::string, std::string> headers;
    std::vector<std::string> on_connect, allowed_origins, keep_names;
    std::optional<heartbeat_settings> heartbeat;
    bool wait_for_pong = false;
    std::uint32_t routed_queue_capacity = 0, max_connections = 0, ping_interval_ms = 0, connect_timeout_ms = 0;
    int backlog = 0;
    std::uint64_t max_message_bytes = 0;
    sdk::json_value secret_files = {};  // for net::secret_watch

    static constexpr auto options() {
        using sdk::option;
        constexpr std::string_view server_only = R"([{"with":{"mode":"connect"},"text":"has no effect with mode: connect"}])";
        constexpr std::string_view listens =
            R"([{"listens":true,"one_process":true,"sides":["consumer"],"without":["mode"],"text":"give it a port of its own"},)"
            R"({"listens":true,"one_process":true,"sides":["consumer"],"with":{"mode":"listen"},"text":"give it a port of its own"}])";
        return sdk::options(
                   option("url", &config::url)
                       .required()
                       .not_empty()
                       .consumer_alias("listen")
                       .uri_driver()
                       .suggested("ws://127.0.0.1:8080/")
                       .warns(listens)
                       .doc("The `ws://` or `wss://` URL to connect to. As `listen`, it is the address on which an input accepts "
                            "connections, such as `0.0.0.0:8080`."),
                   option("mode", &config::mode)
                       .by_default("listen")
                       .value("listen")
                       .value("connect")
                       .consumer_only()
                       .doc("Whether an input is a server or a client. An output is always a client."),
                   option("path", &config::path)
                       .warns(net::path_pattern_warnings)
                       .doc("The path that a server accepts. `*` matches one segment, and a final `**` matches the rest. For a client, it "
                            "is the path to connect to if `url` has none."),
                   option("subprotocol", &config::subprotocol)
                       .doc("The subprotocol that a client requests, or that a server confirms if it is requested."),
                   option("headers", &config::headers)
                       .secret()
                       .doc("Headers that a client adds to its handshake request, or a server to its handshake response."),
                   option("on_connect", &config::on_connect)
                       .doc("Text messages that are sent first on each connection, such as a subscription."),
                   option("heartbeat", &config::heartbeat).doc("Sends a text message on each connection at a fixed interval."),
                   option("ping_interval", &config::ping_interval_ms)
                       .duration()
                       .by_default(30000)
                       .at_least(200)
                       .doc("A connection that is silent for this long is pinged. After twice as long it is closed."),
                   option("connect_timeout", &config::connect_timeout_ms)
                       .duration()
                       .by_default(10000)
                       .at_least(1)
                       .doc("The time limit for opening a connection, including both handshakes."),
                   option("max_message_bytes", &config::max_message_bytes)
                       .by_default("64 MiB")
                       .size()
                       .at_least(1)
                       .doc("The maximum size of a received message. A larger one closes its connection with code 1009."),
                   option("routed_queue_capacity", &config::routed_queue_capacity)
                       .by_default(100)
                       .at_least(1)
                       .consumer_only()
                       .doc("How many received messages may wait for the route before the input stops reading."),
                   option("message_id_header", &config::message_id_header)
                       .by_default("message-id")
                       .consumer_only()
                       .warns(server_only)
                       .doc("A handshake header that gives the id of the connection's first message. The ids of later ones are derived "
                            "from it."),
                   option("keep_names", &config::keep_names)
                       .consumer_only()
                       .warns(server_only)
                       .doc("Handshake headers and query parameters that become metadata although they look like credentials. A final `*` "
                            "matches any ending."),
                   option("wait_for_pong", &config::wait_for_pong)
                       .by_default(true)
                       .publisher_only()
                       .doc("Counts a message as delivered only when the server has responded to a later ping. With `false`, it counts as "
                            "delivered once it is written."),
                   option("allowed_origins", &config::allowed_origins)
                       .consumer_only()
                       .warns(server_only)
                       .doc("The origins, such as `https://example.com`, whose web pages may connect, or `*` for all. The default is the "
                            "server's own address."),
                   option("max_connections", &config::max_connections)
                       .by_default(16384)
                       .at_least(1)
                       .consumer_only()
                       .warns(server_only)
                       .doc("The maximum number of connections to a server. Further handshakes get 503."),
                   option("backlog", &config::backlog)
                       .by_default(4096)
                       .at_least(1)
                       .consumer_only()
                       .warns(server_only)
                       .doc("The maximum number of new connections that wait in the kernel until the server accepts them.")) +
               net::settings::options();
    }

    // All throw bad_config.
    void check(std::uint32_t side) const;
    net::listen_address local() const;  // with `path` filled in from either option
    remote_url remote() const;
};

}  // namespace mqb::websocket
