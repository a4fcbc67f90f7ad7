#include "session.hpp"

#include <fcntl.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <openssl/ssl.h>
#include <sys/socket.h>

namespace mqb::mqtt {

namespace {

sdk::time_point wall_time() {
    return sdk::time_point::from_ns(std::chrono::nanoseconds(std::chrono::system_clock::now().time_since_epoch()).count());
}

// The codes of 3.1.1 are below 128, those of MQTT 5 from there on.
sdk::failure refusal(const std::string& address, int code) {
    const bool may_pass = code == CONNACK_REFUSED_SERVER_UNAVAILABLE || code == MQTT_RC_SERVER_UNAVAILABLE || code == MQTT_RC_SERVER_BUSY ||
                          code == MQTT_RC_QUOTA_EXCEEDED || code == MQTT_RC_CONNECTION_RATE_EXCEEDED || code == MQTT_RC_UNSPECIFIED;
    return {may_pass ? sdk::status::retry : sdk::status::bad_config,
            sdk::join(address, ": ", code < 128 ? mosquitto_connack_string(code) : mosquitto_reason_string(code),
                      code == MQTT_RC_UNSUPPORTED_PROTOCOL_VERSION ? "; say protocol: v3" : "")};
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

session::session(const config& with, const std::string& id, const std::string& filter, broker::omissions& left_out,
                 const std::function<bool()>& is_stopping)
    : config_(with), address_(with.server().address()), id_(id), left_out_(left_out) {
    [[maybe_unused]] static const int once = mosquitto_lib_init();
    handle_.reset(mosquitto_new(id.c_str(), with.clean_session, this));
    if (!handle_) throw sdk::retry_later("no client: ", std::generic_category().message(errno));
    mosquitto_threaded_set(get(), true);
    mosquitto_int_option(get(), MOSQ_OPT_PROTOCOL_VERSION, with.is_v5() ? MQTT_PROTOCOL_V5 : MQTT_PROTOCOL_V311);
    mosquitto_int_option(get(), MOSQ_OPT_RECEIVE_MAXIMUM, with.window());
    mosquitto_int_option(get(), MOSQ_OPT_SEND_MAXIMUM, with.window());
    mosquitto_int_option(get(), MOSQ_OPT_TCP_NODELAY, 1);
    set_callbacks();
    set_access();
    if (with.is_v5() && !with.clean_session) {
        // Only the connect that blocks takes properties (C036). Without a host it keeps them for the next one, and fails.
        property_list wanted;
        require(
            mosquitto_property_add_int32(&wanted.first, MQTT_PROP_SESSION_EXPIRY_INTERVAL, with.session_expiry_interval.value_or(3600)));
        mosquitto_connect_bind_v5(get(), nullptr, 0, 0, nullptr, wanted.first);
    }
    const broker::url server = with.server();
    require(mosquitto_connect_async(get(), server.host.c_str(), server.port, with.keep_alive_seconds));
    wait_until([&] { return is_connected_; }, is_stopping);
    if (filter.empty()) return;
    // Of QoS 2 the library gives a message only when the broker has forgotten it.
    const int how =
        MQTT_SUB_OPT_RETAIN_AS_PUBLISHED | (with.ignore_stored ? MQTT_SUB_OPT_SEND_RETAIN_NEW : MQTT_SUB_OPT_SEND_RETAIN_ALWAYS);
    require(mosquitto_subscribe_v5(get(), nullptr, filter.c_str(), std::min(with.qos, 1), with.is_v5() ? how : 0, nullptr));
    wait_until([&] { return is_subscribed_ || !messages.empty(); }, is_stopping);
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
    mosquitto_connect_v5_callback_set(get(), [](mosquitto*, void* raw, int code, int, const mosquitto_property* said) {
        on(raw, [&](session& self) {
            if (code != 0) throw refusal(self.address_, code);
            mosquitto_property_read_int32(said, MQTT_PROP_MAXIMUM_PACKET_SIZE, &self.packet_limit_, false);
            self.is_connected_ = true;
        });
    });
    mosquitto_disconnect_callback_set(get(), [](mosquitto*, void* raw, int code) {
        if (code >= 128)
            on(raw, [&](session& self) {
                throw sdk::disconnected(self.address_, " has sent \"", self.id_, "\" away: ", mosquitto_reason_string(code));
            });
    });
    mosquitto_subscribe_callback_set(get(), [](mosquitto*, void* raw, int, int, const int* granted) {
        on(raw, [&](session& self) {
            if (*granted >= 128) throw sdk::bad_config(self.address_, " refuses the subscription: ", mosquitto_reason_string(*granted));
            if (*granted == 0 && self.config_.qos != 0) throw sdk::bad_config(self.address_, " grants only QoS 0: say qos: 0");
            self.is_subscribed_ = true;
        });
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
        if (level == MOSQ_LOG_ERR) on(raw, [&](session& self) { self.logged_ += sdk::join(' ', text); });
    });
}

void session::set_access() {
    const auto or_null = [](const std::optional<std::string>& text) { return text ? text->c_str() : nullptr; };
    const auto password = [](char* to, int room, int, void* handle) {
        const session& self = *static_cast<session*>(mosquitto_userdata(static_cast<mosquitto*>(handle)));
        return static_cast<int>(self.config_.tls.cert_password.value_or("").copy(to, static_cast<std::size_t>(room)));
    };
    if (mosquitto_username_pw_set(get(), or_null(config_.username), or_null(config_.password)))
        throw sdk::bad_config("username: is missing, or no text");
    if (config_.psk && mosquitto_tls_psk_set(get(), config_.psk->c_str(), config_.psk_identity->c_str(), nullptr))
        throw sdk::bad_config("psk: is not hex");
    const broker::tls_settings& tls = config_.tls;
    if (config_.psk || !tls.is_on()) return;
    config_.check_files();
    if (!tls.ca_file) mosquitto_int_option(get(), MOSQ_OPT_TLS_USE_OS_CERTS, 1);
    require(mosquitto_tls_set(get(), or_null(tls.ca_file), tls.ca_file ? nullptr : X509_get_default_cert_dir(), or_null(tls.cert_file),
                              or_null(tls.key_file), password));
    if (tls.accept_invalid_certs) mosquitto_tls_insecure_set(get(), true), mosquitto_tls_opts_set(get(), SSL_VERIFY_NONE, nullptr, nullptr);
}

void session::wait_until(const std::function<bool()>& holds, const std::function<bool()>& is_stopping) {
    for (broker::pace waited; !holds();) {
        if (is_stopping() || waited.is_due(std::chrono::milliseconds(config_.connect_timeout_ms)))
            throw sdk::retry_later(address_, " does not answer");
        write();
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
                            : error == MOSQ_ERR_KEEPALIVE ? "no answer to a ping"
                                                          : mosquitto_strerror(error);
    if (is_connected_)
        throw sdk::disconnected(address_, ": ", why, " (the broker is gone, or another client \"", id_, "\" has taken over the session)");
    const bool is_final = logged_.find("certificate") != logged_.npos || logged_.find("Unable to load") != logged_.npos;
    throw sdk::failure(is_final ? sdk::status::bad_config : sdk::status::retry,
                       sdk::join("cannot connect to ", address_, ": ", why, logged_));
}

void session::take_message(const mosquitto_message& message, const mosquitto_property* properties) {
    incoming& one = messages.emplace_back();
    if (message.payload) one.payload.assign(static_cast<const char*>(message.payload), static_cast<std::size_t>(message.payloadlen));
    config_.is_v5() ? read_properties(properties, wall_time(), one.head, left_out_) : open_envelope(one, left_out_);
    if (message.retain) one.head.flag(retain_key, true);
    if (config_.source_metadata) one.head.any("mqb.src.mqtt_topic", message.topic);
}

pollfd session::watched(bool reads, bool writes) const noexcept {
    const auto events = static_cast<short>((reads ? POLLIN : 0) | (writes && has_unwritten() ? POLLOUT : 0));
    return {events ? mosquitto_socket(get()) : -1, events, 0};
}

bool session::read() {
    const std::uint64_t before = callbacks_;
    require(mosquitto_loop_read(get(), 1));
    const auto* const tls = static_cast<const SSL*>(mosquitto_ssl_get(get()));
    return callbacks_ != before || (tls && SSL_pending(tls) > 0);
}

void session::write() {
    require(mosquitto_loop_misc(get()));
    if (!has_unwritten()) return;
    const cork together(mosquitto_socket(get()));
    require(mosquitto_loop_write(get(), 1));
}

void session::keep_alive() {
    if (!ping_.is_due(std::chrono::seconds(2))) return;
    constexpr unsigned char ping[] = {CMD_PINGREQ, 0};
    auto* const tls = static_cast<SSL*>(mosquitto_ssl_get(get()));
    if ((tls ? SSL_write(tls, ping, 2) : ::send(mosquitto_socket(get()), ping, 2, MSG_NOSIGNAL)) != 2) require(MOSQ_ERR_CONN_LOST);
}

// To close with bytes unread resets the connection, and the broker may drop what it has not read (C035).
void session::part(bool with_queue) noexcept {
    pollfd own{::fcntl(mosquitto_socket(get()), F_DUPFD_CLOEXEC, 0), POLLIN, 0};
    if (own.fd < 0) return;
    if (with_queue) mosquitto_disconnect(get()), mosquitto_loop_write(get(), 1);
    ::shutdown(own.fd, SHUT_WR);
    char unread[16384];
    for (broker::pace waited;
         !waited.is_due(std::chrono::seconds(1)) && ::poll(&own, 1, 1000) == 1 && ::read(own.fd, unread, sizeof unread) > 0;) {}
    ::close(own.fd);
}

int session::publish(const std::string& topic, int qos, bool retains, sdk::message_view message, const broker::addressing* address) {
    property_list properties;
    if (config_.is_v5()) write_properties(message, address, config_.message_id_header, wall_time(), properties, left_out_);
    const std::string envelope = config_.is_v5() ? "" : envelope_of(message, address, config_.message_id_header);
    const std::string_view payload = envelope.empty() ? message.text() : envelope;
    if (payload.size() > config_.max_message_bytes)
        throw sdk::rejected(payload.size(), " bytes are more than max_message_bytes, ", config_.max_message_bytes);
    int packet = 0;
    const int error = mosquitto_publish_v5(get(), &packet, topic.c_str(), static_cast<int>(payload.size()), payload.data(), qos, retains,
                                           properties.first);
    if (error == MOSQ_ERR_OVERSIZE_PACKET)
        throw sdk::rejected(payload.size(), " bytes and the properties are more than a packet of the broker, ", packet_limit_);
    if (error == MOSQ_ERR_QOS_NOT_SUPPORTED) throw sdk::bad_config(address_, " does not take qos: ", qos);
    require(error);
    return packet;
}

void session::start_round_trip() {
    require(mosquitto_unsubscribe(get(), nullptr, "mqbridge/nothing"));
    ++round_trips_;
}

}  // namespace mqb::mqtt
