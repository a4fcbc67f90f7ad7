#include "config.hpp"

#include <mqb/sdk/source_metadata.hpp>

#include <mosquitto.h>

namespace mqb::mqtt {

bool is_text(std::string_view text) {
    return !text.empty() && text.size() <= UINT16_MAX &&
           mosquitto_validate_utf8(text.data(), static_cast<int>(text.size())) == MOSQ_ERR_SUCCESS;
}

bool is_topic(const std::string& text) {
    constexpr int most_levels = 200;  // Mosquitto closes a connection for more
    return is_text(text) && std::ranges::count(text, '/') < most_levels && mosquitto_pub_topic_check(text.c_str()) == MOSQ_ERR_SUCCESS;
}

bool is_filter(const std::string& text) { return is_text(text) && mosquitto_sub_topic_check(text.c_str()) == MOSQ_ERR_SUCCESS; }

namespace {

// Escapes stay as they are, because a signature in the query may cover them.
std::string request_target(std::string_view after_scheme) {
    const std::string_view written = after_scheme.substr(std::min(after_scheme.find_first_of("/?"), after_scheme.size()));
    if (std::ranges::any_of(written, [](unsigned char letter) { return letter <= ' ' || letter > '~' || letter == '#'; }))
        throw sdk::bad_config("url: the path has a space, # or a character outside ASCII; write it as an escape, such as %20");
    return sdk::join(written.starts_with('/') ? "" : "/mqtt", written);
}

broker::url parse_server(const std::string& text, bool asks_for_tls) {
    const std::uint16_t port = asks_for_tls ? 8883 : 1883;
    const std::uint16_t web_port = asks_for_tls ? 443 : 80;
    const broker::scheme schemes[] = {{"mqtt", port},      {"tcp", port},    {"mqtts", 8883, true},
                                      {"ssl", 8883, true}, {"ws", web_port}, {"wss", 443, true}};
    broker::url server(text, schemes);
    const base::url_parts parts = base::split_url(text);
    const bool has_web_scheme = parts.has_scheme && (parts.scheme == "ws" || parts.scheme == "wss");
    server.path = has_web_scheme ? request_target(parts.after_scheme) : "";
    if (!has_web_scheme && !server.parameters.empty())
        throw sdk::bad_config("url: unknown parameter \"", server.parameters.begin()->first, '"');
    return server;
}

}  // namespace

broker::settings config::common() const {
    broker::settings base = *this;
    base.tls = tls;
    return base;
}

std::vector<broker::url> config::servers() const {
    std::vector<broker::url> all;
    for (const std::string& text : broker::split_servers(url)) all.push_back(parse_server(text, tls.is_on() || psk));
    if (all.empty()) throw sdk::bad_config("url: at least one server is required");
    return all;
}

std::string config::identity_of(broker::url server) const {
    if (server.host == "localhost" && !server.has_tls && !tls.is_on()) server.host = "127.0.0.1";
    return server.address();
}

void config::check(std::uint32_t side) const {
    common().check_shared();
    for (const broker::url& server : servers()) {
        if (psk && is_websocket(server)) throw sdk::bad_config("psk: is not supported over WebSocket; use mqtts:// or certificates");
        if (tls.alpn && !psk && !common().uses_tls(server))
            throw sdk::bad_config("tls.alpn: has no effect without TLS; use mqtts:// or wss://");
    }
    if (tls.alpn && (tls.alpn->size() > 254 || !is_text(*tls.alpn)))
        throw sdk::bad_config("tls.alpn: must have at most 254 bytes and no control characters");
    if (last_will && !is_topic(last_will->topic)) throw sdk::bad_config("last_will.topic: must not contain +, # or control characters");
    if (last_will && last_will->payload.size() > UINT16_MAX) throw sdk::bad_config("last_will.payload: must have at most 65535 bytes");
    broker::check_name_field("topic", topic, side);
    for (const std::string& name : topic.names()) {
        if (side == MQB_SIDE_PUBLISHER && !is_topic(name))
            throw sdk::bad_config("topic: \"", name, "\" is not valid for publishing: it must not contain +, # or control characters");
        if (!is_filter(name))
            throw sdk::bad_config("topic: \"", name, "\" is not a valid filter: + must be a whole level, and # the whole last level");
    }
    if (!envelope && !is_v5() && message_id_header == broker::id_policy::always)
        throw sdk::bad_config("message_id_header: with protocol: v3 the id needs the envelope");
    if (reply_topic && (!is_topic(*reply_topic) || *reply_topic == topic))
        throw sdk::bad_config("reply_topic: must differ from topic and have no wildcards");
    if (client_id && !is_text(*client_id)) throw sdk::bad_config("client_id: has control characters");
    if (live_only && ignore_stored.value_or(false)) throw sdk::bad_config("ignore_stored: has no effect with live_only; remove it");
    if (!is_v5() && request_reply) throw sdk::bad_config("request_reply: needs protocol: v5");
    if (psk.has_value() != psk_identity.has_value()) throw sdk::bad_config("psk and psk_identity must be set together");
}

namespace {

std::uint16_t automatic_window(const config& options, const sdk::context& creation) {
    // libmosquitto walks through all unconfirmed messages for each one that it sends.
    constexpr std::uint16_t max_send_window = 2048;
    // Mosquitto drops packets when max_queued_messages, 1,000 by default, wait for a client's socket.
    constexpr std::uint16_t max_receive_window = 900;
    if (creation.side() == MQB_SIDE_PUBLISHER) return max_send_window;
    if (options.has_shared_subscription()) return min_default_window;
    const std::uint64_t duplicate_bound = std::uint64_t{3} * creation.batch_messages();  // with the smallest send_window
    return static_cast<std::uint16_t>(std::clamp<std::uint64_t>(duplicate_bound, min_default_window, max_receive_window));
}

}  // namespace

bool config::has_shared_subscription() const {
    const auto is_shared = [](const std::string& filter) { return filter.starts_with("$share/") || filter.starts_with("$queue/"); };
    return std::ranges::any_of(topic.names(), is_shared);
}

// The session of a replica that has been removed would collect its share of a shared subscription for ever.
std::uint32_t config::session_expiry_seconds() const {
    constexpr std::uint32_t one_hour = 3600;
    if (session_expiry) return static_cast<std::uint32_t>(session_expiry->count());
    return has_shared_subscription() ? one_hour : endless_session;
}

config config::in_route(const sdk::context& made) const {
    config out = *this;
    if (qos < 0 || qos > 2) out.qos = 1;
    if (keep_alive_seconds() != 0) out.keep_alive = std::max(keep_alive, std::chrono::seconds(5));
    // In an old session the broker would take a new message of QoS 2 for the repeat of one with the same packet id.
    if (made.side() == MQB_SIDE_PUBLISHER) out.resume = false;
    out.source_metadata = source_metadata || sdk::environment_asks_for_source();
    out.check(made.side());
    if (out.has_automatic_window()) out.default_window = automatic_window(out, made);
    for (const broker::url& server : servers()) {
        const broker::encryption mode = broker::encryption_if(common().uses_tls(server) || psk);
        common().warn_of_exposure(made.host(), server.address(), mode, password || server.password);
    }
    return out;
}

config config::without_traces() const {
    config out = *this;
    out.resume = false;
    out.last_will.reset();
    return out;
}

config config::for_server(const broker::url& server) const {
    config out = *this;
    if (!username) out.username = server.user;
    if (!password) out.password = server.password;
    out.tls.required = tls.required || server.has_tls;
    return out;
}

}  // namespace mqb::mqtt
