// config: what a route file may say about a zeromq endpoint.
#pragma once

#include <mqb/sdk/broker/destination.hpp>
#include <mqb/sdk/broker/secrets.hpp>
#include <mqb/sdk/context.hpp>

namespace mqb::zeromq {

namespace broker = sdk::broker;

enum class pattern { push, pull, pub, sub, req, rep, dealer, router };
enum class framing { raw_framed, raw, json, multipart, plain };
enum class when_full { wait, drop };

// In Z85, 40 characters each.
struct curve_keys {
    std::string secret_key;
    std::optional<std::string> server_key;
    std::vector<std::string> client_keys;

    static constexpr auto options() {
        return sdk::options(
            sdk::option("secret_key", &curve_keys::secret_key).required().secret().doc("This side's secret key."),
            sdk::option("server_key", &curve_keys::server_key).doc("The server's public key. Without it, this side is the server."),
            sdk::option("client_keys", &curve_keys::client_keys).doc("The public keys that a server accepts. By default it accepts all."));
    }
};

struct config : broker::settings {
    std::string url;
    std::optional<pattern> socket_type;
    std::optional<sdk::name_field> topic;
    std::optional<std::string> routing_id;
    std::optional<curve_keys> curve;
    framing format;
    when_full on_full;
    bool bind, ack, strict_frames;
    int high_water_mark;
    std::optional<int> wait_for_subscribers, linger_ms, payload_frame;
    std::size_t max_message_bytes;
    bool is_output = false, is_check = false;  // by in_route

    static constexpr auto options() {
        using sdk::option;
        constexpr std::string_view format_notes =
            R"([{"limit":true,"matches":"raw*","with":{"socket_type":"rep"},)"
            R"("text":"each reply is a JSON array of envelopes; set format: plain for an ordinary peer"},)"
            R"({"limit":true,"is":"multipart","with":{"socket_type":"rep"},)"
            R"("text":"each reply is a JSON array of envelopes; set format: plain for an ordinary peer"}])";
        constexpr std::string_view socket_notes =
            R"([{"limit":true,"unset":true,"sides":["publisher"],"without":["ack"],)"
            R"("text":"a message counts as delivered before the peer has read it, and is lost if that peer then leaves"},)"
            R"({"limit":true,"matches":"[pd]*","sides":["publisher"],"without":["ack"],)"
            R"("text":"a message counts as delivered before the peer has read it, and is lost if that peer then leaves"},)"
            R"({"limit":true,"is":"router","sides":["publisher"],)"
            R"("text":"a message counts as delivered before the peer has read it, and is lost if that peer then leaves"}])";
        return sdk::options(
                   option("url", &config::url)
                       .alias("listen")
                       .comma_list()
                       .required()
                       .not_empty()
                       .uri_driver()
                       .suggested("tcp://localhost:5555")
                       .address("server")
                       .warns(R"([{"listens":true,"with":{"bind":"true"}}])")
                       .doc("The address to connect to, or with `bind` to listen on: `tcp://host:port` or `ipc:///path`. The socket uses "
                            "all addresses of a list. Under the name `listen`, it implies `bind: true`."),
                   option("socket_type", &config::socket_type)
                       .warns(socket_notes)
                       .value("push", pattern::push)
                       .value("pull", pattern::pull)
                       .value("pub", pattern::pub)
                       .value("sub", pattern::sub)
                       .value("req", pattern::req)
                       .value("rep", pattern::rep)
                       .value("dealer", pattern::dealer)
                       .value("router", pattern::router)
                       .doc("The ZeroMQ socket type. The default is `pull` on an input and `push` on an output."),
                   option("bind", &config::bind).by_default(false).doc("Listens on the address in `url` instead of connecting to it."),
                   option("topic", &config::topic)
                       .or_list()
                       .destination()
                       .any_name()
                       .doc("On a `pub` output, the topic to send as the first frame, which can be a template. On a `sub` input, the "
                            "prefix to subscribe to, or a list of prefixes."),
                   option("format", &config::format)
                       .by_default("plain")
                       .value("raw_framed", framing::raw_framed)
                       .value("raw", framing::raw)
                       .value("json", framing::json)
                       .value("multipart", framing::multipart)
                       .value("plain", framing::plain)
                       .warns(format_notes)
                       .doc("How a message maps to ZeroMQ frames. `plain` sends only the payload, as other programs expect. Between two "
                            "bridges, set `raw_framed` on both ends to send the metadata too."),
                   option("payload_frame", &config::payload_frame)
                       .consumer_only()
                       .at_least(-1024)
                       .at_most(1023)
                       .doc("Which frame of a message is the payload, counted from 0 and including a topic frame. -1 is the last frame. "
                            "The other frames become metadata. Without it, a message with several frames of data is dead-lettered."),
                   option("strict_frames", &config::strict_frames)
                       .consumer_only()
                       .by_default(true)
                       .doc("With `format: raw_framed` or `json`, dead-letters a message whose frames do not have that format. With "
                            "`false`, such frames are read as data, as in mq-bridge."),
                   option("ack", &config::ack)
                       .warns(R"([{"unset":true,"loss":true}])")
                       .by_default(false)
                       .doc("Makes the receiver acknowledge each message, for at-least-once delivery. Set it on both the `dealer` output "
                            "and the `router` input."),
                   option("routing_id", &config::routing_id).not_empty().doc("The identity by which a ROUTER peer addresses this socket."),
                   option("high_water_mark", &config::high_water_mark)
                       .by_default(1000)
                       .at_least(1)
                       .doc("How many messages the socket queues for each peer."),
                   option("on_full", &config::on_full)
                       .by_default("wait")
                       .value("wait", when_full::wait)
                       .value("drop", when_full::drop)
                       .publisher_only()
                       .doc("What a `pub` output does when a subscriber's queue reaches `high_water_mark`. With `drop`, all subscribers "
                            "miss the message."),
                   option("wait_for_subscribers", &config::wait_for_subscribers)
                       .at_least(0)
                       .publisher_only()
                       .doc("Makes a `pub` output wait while its topic has fewer than this many subscriptions. With 0, it discards "
                            "messages while nobody subscribes."),
                   option("linger", &config::linger_ms)
                       .duration()
                       .at_least(0)
                       .doc("How long a stop waits for the socket to send its queued messages; the default is `5s`. If you set it on an "
                            "output, a message counts as delivered as soon as it is queued."),
                   option("max_message_bytes", &config::max_message_bytes)
                       .by_default(16 << 20)
                       .size()
                       .at_least(1024)
                       .at_most(1 << 30)
                       .doc("The maximum total size of the frames of a message."),
                   option("request_timeout", &config::request_timeout_ms)
                       .duration()
                       .by_default(30000)
                       .at_least(1)
                       .publisher_only()
                       .doc("How long a `req` output, or an output with `ack`, waits for a response before it sends the message again."),
                   option("curve", &config::curve)
                       .doc("CURVE encryption and authentication: `secret_key`, `server_key` and `client_keys`.")) +
               login_options() + source_options();
    }

    void check(std::uint32_t side) const;  // throws bad_config
    // With the socket_type of that side.
    config at_side(std::uint32_t side) const;
    config in_route(const sdk::context& creation) const;

    // As libzmq takes them.
    std::vector<std::string> addresses() const;

    bool is(pattern type) const noexcept { return socket_type == type; }
    // Each message on the wire has one that answers it.
    bool is_answered() const noexcept { return ack || is(pattern::req) || is(pattern::rep); }
    // A REP socket responds with one message, so all replies to a request share it.
    bool wraps_replies() const noexcept { return is(pattern::rep) && format != framing::plain; }
    bool is_server() const noexcept { return curve ? !curve->server_key : username && bind; }
};

// The 32 bytes; empty: it is no key.
std::string key_bytes(const std::string& z85);

}  // namespace mqb::zeromq
