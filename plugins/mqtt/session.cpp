#include "session.hpp"

#include "address_race.hpp"
#include "net/tls.hpp"

#include <mqb/sdk/broker/connect_error.hpp>
#include <mqb/sdk/broker/tls_advice.hpp>
#include <mqb/sdk/unique_fd.hpp>

#include <fcntl.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <sys/ioctl.h>
#include <sys/socket.h>

namespace mqb::mqtt {

namespace {

sdk::time_point wall_time() {
    return sdk::time_point::from_ns(std::chrono::nanoseconds(std::chrono::system_clock::now().time_since_epoch()).count());
}

// The codes of 3.1.1 are below 128, those of MQTT 5 from there on.
int as_mqtt5_code(int code) noexcept {
    switch (code) {
        case CONNACK_REFUSED_PROTOCOL_VERSION: return MQTT_RC_UNSUPPORTED_PROTOCOL_VERSION;
        case CONNACK_REFUSED_IDENTIFIER_REJECTED: return MQTT_RC_CLIENTID_NOT_VALID;
        case CONNACK_REFUSED_SERVER_UNAVAILABLE: return MQTT_RC_SERVER_UNAVAILABLE;
        case CONNACK_REFUSED_BAD_USERNAME_PASSWORD: return MQTT_RC_BAD_USERNAME_OR_PASSWORD;
        case CONNACK_REFUSED_NOT_AUTHORIZED: return MQTT_RC_NOT_AUTHORIZED;
        default: return code;
    }
}

std::string_view remedy_for_refusal(int code, const config& options) noexcept {
    switch (code) {
        case MQTT_RC_UNSUPPORTED_PROTOCOL_VERSION: return options.is_v5() ? "; set protocol: v3" : "; set protocol: v5";
        case MQTT_RC_BAD_USERNAME_OR_PASSWORD:
        case MQTT_RC_NOT_AUTHORIZED: return "; check username and password";
        case MQTT_RC_QOS_NOT_SUPPORTED: return "; lower last_will.qos";
        case MQTT_RC_RETAIN_NOT_SUPPORTED: return "; remove last_will.retain";
        default: return "";
    }
}

bool concerns_login(int code) noexcept {
    return code == MQTT_RC_CLIENTID_NOT_VALID || code == MQTT_RC_BAD_USERNAME_OR_PASSWORD || code == MQTT_RC_NOT_AUTHORIZED;
}

sdk::failure refusal(const std::string& address, int code, const config& options) {
    const bool may_pass = code == MQTT_RC_SERVER_UNAVAILABLE || code == MQTT_RC_SERVER_BUSY || code == MQTT_RC_QUOTA_EXCEEDED ||
                          code == MQTT_RC_CONNECTION_RATE_EXCEEDED || code == MQTT_RC_USE_ANOTHER_SERVER || code == MQTT_RC_UNSPECIFIED;
    return {may_pass ? sdk::status::retry : sdk::status::bad_config,
            sdk::join("cannot connect to ", address, ": ", mosquitto_reason_string(code), remedy_for_refusal(code, options))};
}

// The library logs "Error: REASON." or "OpenSSL Error[0]: error:CODE:LIBRARY:FUNCTION:REASON".
std::string_view reason_in_log(std::string_view line) noexcept {
    if (line.starts_with("OpenSSL Error")) line.remove_prefix(line.rfind(':') + 1);
    if (constexpr std::string_view prefix = "Error: "; line.starts_with(prefix)) line.remove_prefix(prefix.size());
    if (line.ends_with('.')) line.remove_suffix(1);
    return line;
}

websocket_server websocket_server_of(const broker::url& server, const tls_settings& tls) {
    websocket_server result{server.address(), server.host, server.address(), server.path, nullptr, tls.alpn};
    if (server.port == (tls.is_on() ? 443 : 80)) result.authority.resize(result.authority.rfind(':'));
    if (tls.is_on())
        result.tls =
            net::make_client_context({true, tls.accept_invalid_certs, tls.ca_file, tls.cert_file, tls.key_file, tls.cert_password});
    return result;
}

// AWS IoT Core closes the connection for a packet with more than eight filters.
std::vector<std::vector<char*>> in_packets(std::vector<std::string>& filters) {
    constexpr std::size_t max_filters = 8;
    std::vector<std::vector<char*>> packets;
    for (std::string& filter : filters) {
        if (packets.empty() || packets.back().size() == max_filters) packets.emplace_back();
        packets.back().push_back(filter.data());
    }
    return packets;
}

// For the reason code of a DISCONNECT. An expired login is "not authorized" too, so that code does not name a message.
ending ending_of(int code) noexcept {
    switch (code) {
        case MQTT_RC_PACKET_TOO_LARGE: return ending::oversized_packet;
        case MQTT_RC_MALFORMED_PACKET:
        case MQTT_RC_PROTOCOL_ERROR:
        case MQTT_RC_NOT_AUTHORIZED:
        case MQTT_RC_TOPIC_NAME_INVALID:
        case MQTT_RC_PAYLOAD_FORMAT_INVALID: return ending::possible_refusal;
        default: return ending::outage;
    }
}

int retain_handling(const config& options) {
    if (options.live_only) return MQTT_SUB_OPT_SEND_RETAIN_NEVER;
    return options.skips_repeated_retained() ? MQTT_SUB_OPT_SEND_RETAIN_NEW : MQTT_SUB_OPT_SEND_RETAIN_ALWAYS;
}

// Many small packets as few segments, for as long as it lives.
class cork {
public:
    explicit cork(int socket) noexcept : socket_(socket) { set(1); }
    cork(const cork&) = delete;
    ~cork() { set(0); }

private:
    void set(int value) const noexcept { ::setsockopt(socket_, IPPROTO_TCP, TCP_CORK, &value, sizeof value); }
    int socket_;
};

}  // namespace

session::session(const config& with, const broker::url& server, const std::string& id, subscriptions wanted, broker::omissions& left_out,
                 const std::function<bool()>& is_stopping)
    : config_(with.for_server(server)), server_(server), address_(server.address()), id_(id), filters_(wanted.filters),
      former_filters_(wanted.former), has_had_retained_(wanted.has_had_retained), left_out_(left_out) {
    [[maybe_unused]] static const int once = mosquitto_lib_init();
    handle_.reset(mosquitto_new(id.c_str(), !with.resume, this));
    if (!handle_) throw sdk::retry_later("cannot create a client: ", std::generic_category().message(errno));
    mosquitto_threaded_set(get(), true);
    is_v5_ = with.is_v5();
    mosquitto_int_option(get(), MOSQ_OPT_PROTOCOL_VERSION, is_v5_ ? MQTT_PROTOCOL_V5 : MQTT_PROTOCOL_V311);
    mosquitto_int_option(get(), MOSQ_OPT_RECEIVE_MAXIMUM, with.window());
    mosquitto_int_option(get(), MOSQ_OPT_SEND_MAXIMUM, with.window());
    mosquitto_int_option(get(), MOSQ_OPT_TCP_NODELAY, 1);
    set_callbacks();
    set_access();
    set_will();
    connect(is_stopping);
    wait_until([&] { return is_connected_; }, is_stopping);
    try {
        for (const std::string& filter : wanted.filters) announced_.check_filter(filter, address_);
        if (is_resumed_ && wanted.inspects_first) {
            start_round_trip();
            wait_until([&] { return !is_in_round_trip() || !messages.empty(); }, is_stopping);
        }
        subscribe(std::move(wanted));
        wait_until([&] { return pending_subscriptions_.empty() || !messages.empty(); }, is_stopping);
    } catch (const sdk::failure& refused) {
        if (refused.answer == sdk::status::bad_config && config_.last_will && messages.empty()) part(true);  // withdraws the will
        throw;
    }
}

void session::set_will() {
    if (!config_.last_will) return;
    const will_settings& will = *config_.last_will;
    require(
        mosquitto_will_set(get(), will.topic.c_str(), static_cast<int>(will.payload.size()), will.payload.data(), will.qos, will.retain));
}

void session::connect(const std::function<bool()>& is_stopping) {
    if (is_v5_ && config_.resume) {
        // Only the connect that blocks takes properties (C036). Without a host it keeps them for the next one, and fails.
        property_list wanted;
        require(mosquitto_property_add_int32(&wanted.first, MQTT_PROP_SESSION_EXPIRY_INTERVAL, config_.session_expiry_seconds()));
        mosquitto_connect_bind_v5(get(), nullptr, 0, 0, nullptr, wanted.first);
    }
    require(mosquitto_connect_async(get(), server_.host.c_str(), server_.port, config_.keep_alive_seconds()));
    race_addresses(socket(), server_, std::chrono::milliseconds(config_.connect_timeout_ms), is_stopping);
    if (is_websocket(server_)) relay_.emplace(socket(), websocket_server_of(server_, config_.tls));
}

// The new filters come first, so that a topic which also matched a removed one has a subscription at all times.
void session::subscribe(subscriptions wanted) {
    const int qos = std::min(config_.qos, 1);  // of QoS 2 the library gives a message only when the broker has forgotten it
    const int how = is_v5_ ? MQTT_SUB_OPT_RETAIN_AS_PUBLISHED | retain_handling(config_) : 0;
    for (const std::vector<char*>& names : in_packets(wanted.filters)) {
        int packet = 0;
        require(mosquitto_subscribe_multiple(get(), &packet, static_cast<int>(names.size()), names.data(), qos, how, nullptr));
        pending_subscriptions_[packet].assign(names.begin(), names.end());
    }
    if (!is_resumed_) wanted.removed.clear();
    for (const std::vector<char*>& names : in_packets(wanted.removed)) {
        require(mosquitto_unsubscribe_multiple(get(), nullptr, static_cast<int>(names.size()), names.data(), nullptr));
        ++round_trips_;
    }
}

// The response comes behind the queued messages. The first of them is kept, because nothing is written while one is there.
void session::probe_subscriptions(std::vector<std::string> filters, const std::function<bool()>& is_stopping) {
    subscribe({std::move(filters)});
    const auto is_answered = [&] {
        while (messages.size() > 1) messages.pop_back();
        return pending_subscriptions_.empty();
    };
    wait_until(is_answered, is_stopping);
}

void session::check_grants(int packet, std::span<const int> granted) {
    const auto request = pending_subscriptions_.extract(packet);
    if (!request) return;
    const std::vector<std::string>& filters = request.mapped();
    for (std::size_t i = 0; i < std::min(granted.size(), filters.size()); ++i) {
        if (granted[i] >= 128)
            throw sdk::bad_config(address_, " refuses the subscription to \"", filters[i], "\": ", mosquitto_reason_string(granted[i]));
        if (granted[i] == 0 && config_.qos != 0) throw sdk::bad_config(address_, " grants only QoS 0: set qos: 0");
    }
}

void session::on(void* raw, const auto& work) noexcept {
    session& self = *static_cast<session*>(raw);
    ++self.callbacks_;
    try {
        work(self);
    } catch (...) {
        if (!self.thrown_) self.thrown_ = std::current_exception();
    }
}

void session::set_callbacks() {
    mosquitto_connect_v5_callback_set(get(), [](mosquitto*, void* raw, int code, int flags, const mosquitto_property* said) {
        on(raw, [&](session& self) {
            if (concerns_login(as_mqtt5_code(code))) throw refused_login(refusal(self.address_, as_mqtt5_code(code), self.config_));
            if (code != 0) throw refusal(self.address_, as_mqtt5_code(code), self.config_);
            self.announced_ = capabilities::of(said);
            self.is_resumed_ = (flags & 1) != 0;
            self.is_connected_ = true;
        });
    });
    mosquitto_disconnect_callback_set(get(), [](mosquitto*, void* raw, int code) {
        if (code >= 128)
            on(raw, [&](session& self) {
                const sdk::failure why =
                    sdk::disconnected(self.address_, " disconnected the client \"", self.id_, "\": ", mosquitto_reason_string(code));
                self.ending_ = ending_of(code);
                if (code == MQTT_RC_PACKET_TOO_LARGE) throw protocol_error(why);
                throw why;
            });
    });
    mosquitto_subscribe_callback_set(get(), [](mosquitto*, void* raw, int packet, int count, const int* granted) {
        on(raw, [&](session& self) { self.check_grants(packet, {granted, static_cast<std::size_t>(count)}); });
    });
    mosquitto_unsubscribe_callback_set(get(), [](mosquitto*, void* raw, int) { on(raw, [](session& self) { --self.round_trips_; }); });
    mosquitto_publish_v5_callback_set(get(), [](mosquitto*, void* raw, int packet, int reason, const mosquitto_property*) {
        on(raw, [&](session& self) { self.confirmations.push_back({packet, reason}); });
    });
    mosquitto_message_v5_callback_set(get(),
                                      [](mosquitto*, void* raw, const mosquitto_message* message, const mosquitto_property* properties) {
                                          on(raw, [&](session& self) { self.take_message(*message, properties); });
                                      });
    mosquitto_log_callback_set(get(), [](mosquitto*, void* raw, int level, const char* text) {
        if (level == MOSQ_LOG_ERR) on(raw, [&](session& self) { self.logged_ += sdk::join(": ", reason_in_log(text)); });
    });
}

void session::set_access() {
    const auto or_null = [](const std::optional<std::string>& text) { return text ? text->c_str() : nullptr; };
    const auto password = [](char* to, int room, int, void* handle) {
        const session& self = *static_cast<session*>(mosquitto_userdata(static_cast<mosquitto*>(handle)));
        return static_cast<int>(self.config_.tls.cert_password.value_or("").copy(to, static_cast<std::size_t>(room)));
    };
    if (mosquitto_username_pw_set(get(), or_null(config_.username), or_null(config_.password)))
        throw sdk::bad_config("username: is missing or not valid UTF-8");
    if (config_.psk && mosquitto_tls_psk_set(get(), config_.psk->c_str(), config_.psk_identity->c_str(), nullptr))
        throw sdk::bad_config("psk: must be hexadecimal");
    const tls_settings& tls = config_.tls;
    if (!config_.psk) config_.common().check_files();
    if (is_websocket(server_)) return;  // the relay does the TLS
    if (tls.alpn) require(mosquitto_string_option(get(), MOSQ_OPT_TLS_ALPN, tls.alpn->c_str()));
    if (config_.psk || !tls.is_on()) return;
    if (!tls.ca_file) mosquitto_int_option(get(), MOSQ_OPT_TLS_USE_OS_CERTS, 1);
    require(mosquitto_tls_set(get(), or_null(tls.ca_file), tls.ca_file ? nullptr : X509_get_default_cert_dir(), or_null(tls.cert_file),
                              or_null(tls.key_file), password));
    if (tls.accept_invalid_certs) mosquitto_tls_insecure_set(get(), true), mosquitto_tls_opts_set(get(), SSL_VERIFY_NONE, nullptr, nullptr);
}

void session::wait_until(const std::function<bool()>& holds, const std::function<bool()>& is_stopping) {
    constexpr int max_ping_size = 100;  // of the response to a ping, with TLS
    for (broker::pace waited; !holds();) {
        if (is_stopping() || waited.is_due(std::chrono::milliseconds(config_.connect_timeout_ms))) {
            if (is_connected_) throw sdk::retry_later(address_, " does not respond");
            // With TLS, libmosquitto does not report a failed TCP connection.
            const auto reason = is_stopping() ? std::nullopt : broker::connect_error(server_.host, server_.port);
            throw sdk::retry_later("cannot connect to ", address_, ": ", reason.value_or("the server does not respond"));
        }
        if (messages.empty()) write();
        // The response can be behind a large message that arrives slowly.
        if (int unread = 0; is_connected_ && ::ioctl(socket(), FIONREAD, &unread) == 0 && unread > max_ping_size) waited.restart();
        pollfd ready = watched(true, false);
        if (!read()) ::poll(&ready, 1, 10);
    }
    mosquitto_log_callback_set(get(), nullptr);  // it would format a line for each packet
}

void session::require(int error) {
    const int of_system = errno;
    if (thrown_) std::rethrow_exception(thrown_);
    if (error == MOSQ_ERR_SUCCESS) return;
    const std::string why = error == MOSQ_ERR_ERRNO       ? std::generic_category().message(of_system)
                            : error == MOSQ_ERR_KEEPALIVE ? "no response to a ping"
                                                          : mosquitto_strerror(error);
    // The session would deliver the same message after every reconnect.
    if (is_connected_ && error == MOSQ_ERR_MALFORMED_UTF8)
        throw sdk::bad_config(address_, ": libmosquitto cannot read the next message, because its topic or a property has a control ",
                              "character or invalid UTF-8. Set protocol: v3 to read it without properties, or use a new client_id, ",
                              "which abandons the messages in this session");
    if (is_connected_ && error != MOSQ_ERR_KEEPALIVE) ending_ = ending::possible_refusal;
    if (is_connected_ && (error == MOSQ_ERR_PROTOCOL || error == MOSQ_ERR_MALFORMED_PACKET))
        throw protocol_error(sdk::disconnected(address_, ": ", why));
    if (is_connected_)
        throw sdk::disconnected(address_, ": ", why, " (the broker is gone, ",
                                has_published_ ? "it refuses a message for its size or its topic, " : "", "or another client \"", id_,
                                "\" has taken over the session)");
    throw connect_failure(error, why);
}

// `reason` is the library's text for `error`.
sdk::failure session::connect_failure(int error, const std::string& reason) const {
    if (const auto failed = relay_ ? relay_->handshake_failure() : std::nullopt) return *failed;
    // Newer versions of libmosquitto look for MQTT 5 properties in the refusal of a 3.1.1 broker.
    if (is_v5_ && error == MOSQ_ERR_MALFORMED_PACKET) return refusal(address_, MQTT_RC_UNSUPPORTED_PROTOCOL_VERSION, config_);
    const std::string start = sdk::join("cannot connect to ", address_, ": ");
    const bool has_tls = !relay_ && (config_.psk || config_.tls.is_on());
    if (!logged_.empty()) {
        const bool is_final = logged_.find("certificate") != logged_.npos || logged_.find("Unable to load") != logged_.npos;
        const std::string advice = has_tls && broker::suggests_plain_port(logged_) ? broker::plain_scheme_advice("mqtt") : "";
        return {is_final ? sdk::status::bad_config : sdk::status::retry, sdk::join(start, has_tls ? "TLS" : "MQTT", logged_, advice)};
    }
    if (error == MOSQ_ERR_EAI) return sdk::retry_later(start, broker::connect_error(server_.host, server_.port).value_or("unknown host"));
    const std::string advice = relay_ ? "" : has_tls ? broker::plain_scheme_advice("mqtt") : broker::tls_port_advice("use mqtts:// in url");
    if (error == MOSQ_ERR_CONN_LOST) return sdk::retry_later(start, "the server closed the connection", advice);
    if (error == MOSQ_ERR_PROTOCOL) return sdk::retry_later(start, "the response is not MQTT", advice);
    return sdk::retry_later(start, reason, reason.contains("reset by peer") ? advice : "");
}

// A new session has only what this client has asked for, whatever the broker makes of the topics.
void session::check_ownership(const char* topic) const {
    if (!is_resumed_ || former_filters_.matches(topic)) return;
    throw sdk::bad_config(
        "the session \"", id_, "\" on ", address_, " has a message of the topic ", broker::quoted(topic),
        ", to which this input has never subscribed, so another route seems to use the same client id. The message stays ",
        "on the broker. Give this input its own client_id; or, if the session is its own, add a filter for that topic ",
        "to `topic` for one run");
}

void session::take_message(const mosquitto_message& message, const mosquitto_property* properties) {
    // In 3.1.1 only a stored message has the flag. An MQTT 5 broker was asked to send none.
    if (!is_v5_ && message.retain && (config_.live_only || (is_resumed_ && has_had_retained_))) {
        ++skipped_retained;
        return;
    }
    incoming& one = messages.emplace_back();
    std::string_view payload = "";
    if (message.payload) payload = {static_cast<const char*>(message.payload), static_cast<std::size_t>(message.payloadlen)};
    if (is_v5_) read_properties(properties, wall_time(), one.head, left_out_);
    const std::optional<std::string> enclosed = is_v5_ ? std::nullopt : open_envelope(payload, one.head, left_out_);
    if (enclosed) payload = *enclosed;
    if (config_.plain_headers) broker::mark_headers(one.head);
    one.needs_acknowledgement = message.qos != 0;
    one.is_outside_filters = !filters_.matches(message.topic);
    if (one.is_outside_filters) check_ownership(message.topic);
    one.is_retained = message.retain;
    one.topic = message.topic;
    if (message.retain) one.head.flag(retain_key, true);
    if (config_.source_metadata) one.head.any("mqb.src.mqtt_topic", message.topic).number("mqb.src.mqtt_qos", message.qos);
    if (config_.source_metadata) one.head.any(broker::keys::origin, message.topic);
    const bool is_taken = receiver_ != nullptr && messages.size() == 1 && (*receiver_)(one, payload);
    if (is_taken)
        messages.pop_back();
    else
        one.payload = payload;
}

pollfd session::watched(bool reads, bool writes) const noexcept {
    const auto events = static_cast<short>((reads ? POLLIN : 0) | (writes && has_unwritten() ? POLLOUT : 0));
    return {events ? mosquitto_socket(get()) : -1, events, 0};
}

// OpenSSL keeps errors for each thread, and other plugins also run on the route's threads.
void session::clear_tls_errors() const noexcept {
    if (mosquitto_ssl_get(get())) ERR_clear_error();
}

// A PUBACK or PUBREC has a length, here of one byte, the packet's number in two bytes, and the reason.
std::optional<session::confirmation> session::peek_size_refusal() const {
    std::array<unsigned char, 5> bytes{};
    constexpr int size = bytes.size();
    clear_tls_errors();
    auto* const tls = static_cast<SSL*>(mosquitto_ssl_get(get()));
    if ((tls ? SSL_peek(tls, bytes.data(), size) : ::recv(socket(), bytes.data(), size, MSG_PEEK | MSG_DONTWAIT)) != size) return {};
    const bool has_reason = (bytes[0] == CMD_PUBACK || bytes[0] == CMD_PUBREC) && bytes[1] > 2 && bytes[1] < 128;
    if (!has_reason || bytes[4] != MQTT_RC_PACKET_TOO_LARGE) return {};
    return confirmation{bytes[2] << 8 | bytes[3], MQTT_RC_PACKET_TOO_LARGE};
}

bool session::read(const receiver& take) {
    const std::optional<confirmation> size_refusal = watches_refusals_ ? peek_size_refusal() : std::nullopt;
    clear_tls_errors();
    const std::uint64_t before = callbacks_;
    receiver_ = take ? &take : nullptr;
    const int error = mosquitto_loop_read(get(), 1);
    receiver_ = nullptr;
    queued_packets_ += callbacks_ - before;  // a message queues its acknowledgement, and a confirmation can release a held message
    if (size_refusal && error == MOSQ_ERR_PROTOCOL) confirmations.push_back(*size_refusal);
    require(error);
    const auto* const tls = static_cast<const SSL*>(mosquitto_ssl_get(get()));
    return callbacks_ != before || (tls && SSL_pending(tls) > 0);
}

// A confirmation has at least four bytes, and the library may already have read three of the first.
void session::wake_after(std::size_t confirmation_count) noexcept {
    const int bytes = (4 * static_cast<int>(confirmation_count)) - 3;
    if (bytes != low_watermark_ && ::setsockopt(socket(), SOL_SOCKET, SO_RCVLOWAT, &bytes, sizeof bytes) == 0) low_watermark_ = bytes;
}

void session::write() {
    require(mosquitto_loop_misc(get()));
    write_queued();
}

void session::write_queued() {
    if (has_unwritten()) {
        clear_tls_errors();
        std::optional<cork> together;
        if (queued_packets_ > 1) together.emplace(socket());
        require(mosquitto_loop_write(get(), 1));
        written_.restart();
    }
    if (!has_unwritten()) queued_packets_ = queued_bytes_ = 0;
}

broker::clock::time_point session::next_ping() const noexcept {
    if (has_unwritten()) return {};
    const int seconds = announced_.keep_alive.value_or(config_.keep_alive_seconds());
    if (seconds == 0) return broker::clock::time_point::max();
    return written_.due_at(std::chrono::seconds(seconds));
}

void session::keep_alive() {
    if (!ping_.is_due(std::chrono::seconds(2))) return;
    constexpr unsigned char ping[] = {CMD_PINGREQ, 0};
    auto* const tls = static_cast<SSL*>(mosquitto_ssl_get(get()));
    const ssize_t written = tls ? SSL_write(tls, ping, 2) : ::send(mosquitto_socket(get()), ping, 2, MSG_NOSIGNAL);
    const bool is_full = !tls && written < 0 && errno == EAGAIN;  // the waiting bytes show the broker just as well that we are alive
    if (written != 2 && !is_full) require(MOSQ_ERR_CONN_LOST);
}

// To close with bytes unread resets the connection, and the broker may drop what it has not read (C035).
// libmosquitto 2.1 keeps a written DISCONNECT in its queue, so that packet is queued only when the others have left.
bool session::part(bool with_queue, std::chrono::milliseconds patience) noexcept {
    const sdk::unique_fd own(::fcntl(mosquitto_socket(get()), F_DUPFD_CLOEXEC, 0));
    if (!own) return false;
    char unread[16384];
    bool writes = with_queue, has_left = false, is_shut = false;
    for (broker::pace waited; !waited.is_due(patience);) {
        if (writes && !has_unwritten() && !std::exchange(has_left, true)) mosquitto_disconnect(get());
        writes = writes && mosquitto_loop_write(get(), 1) == MOSQ_ERR_SUCCESS && (!has_left || has_unwritten());
        const bool has_backlog = writes && !has_left;
        if (!writes && !std::exchange(is_shut, true)) ::shutdown(own.get(), SHUT_WR);
        pollfd ready{own.get(), static_cast<short>(has_backlog ? POLLIN | POLLOUT : POLLIN), 0};
        if (::poll(&ready, 1, 50) == 1 && (ready.revents & ~POLLOUT) != 0 && ::read(own.get(), unread, sizeof unread) <= 0)
            return !has_backlog;
    }
    return false;
}

// libmosquitto's own check leaves out some bytes. A packet that passes it and fails the later one aborts or stalls the client.
std::size_t session::packet_size(std::size_t topic, int qos, std::size_t properties, std::size_t payload) const noexcept {
    const auto with_length = [](std::size_t size) { return size + (size < 128 ? 1 : size < 16384 ? 2 : size < 2097152 ? 3 : 4); };
    return 1 + with_length(2 + topic + (qos == 0 ? 0 : 2) + (config_.is_v5() ? with_length(properties) : 0) + payload);
}

int session::publish(const std::string& topic, int qos, bool retains, sdk::message_view message, const broker::addressing* address) {
    property_list properties;
    std::string envelope;
    if (config_.is_v5())
        write_properties(message, address, config_, wall_time(), properties, left_out_);
    else if (config_.envelope)
        envelope = envelope_of(message, address, config_.message_id_header, left_out_);
    else
        omit_metadata(message, config_, left_out_);
    const std::string_view payload = envelope.empty() ? message.text() : envelope;
    if (payload.size() > config_.max_message_bytes)
        throw sdk::rejected(payload.size(), " bytes exceed max_message_bytes (", config_.max_message_bytes, ')');
    if (const std::size_t size = packet_size(topic.size(), qos, properties.size, payload.size());
        announced_.max_packet_size != 0 && size > announced_.max_packet_size)
        throw sdk::rejected("a payload of ", payload.size(), " bytes makes a packet of ", size, " bytes; the broker's limit is ",
                            announced_.max_packet_size);
    int packet = 0;
    const int error = mosquitto_publish_v5(get(), &packet, topic.c_str(), static_cast<int>(payload.size()), payload.data(), qos, retains,
                                           properties.first);
    if (error == MOSQ_ERR_OVERSIZE_PACKET)
        throw sdk::rejected(payload.size(), " bytes and the properties exceed the broker's packet limit of ", announced_.max_packet_size);
    if (error == MOSQ_ERR_QOS_NOT_SUPPORTED) throw sdk::bad_config(address_, " does not support qos: ", qos);
    require(error);
    has_published_ = true;
    ++queued_packets_;
    queued_bytes_ += payload.size();
    return packet;
}

void session::start_round_trip() {
    require(mosquitto_unsubscribe(get(), nullptr, "mqbridge/nothing"));
    ++round_trips_;
}

}  // namespace mqb::mqtt
