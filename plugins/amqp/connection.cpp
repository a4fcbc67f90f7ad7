#include "connection.hpp"

#include <mqb/sdk/broker/connect_error.hpp>
#include <mqb/sdk/broker/tls_advice.hpp>

#include <fcntl.h>
#include <openssl/ssl.h>
#include <sys/socket.h>
#include <array>

namespace mqb::amqp {

namespace {

constexpr int pool_page_bytes = 4096;

timeval interval_of(int ms) { return {ms / 1000, ms % 1000 * 1000}; }

// Tags sort by age, because a quorum queue of RabbitMQ 3 requeues in their order.
std::string tag_of(std::uint32_t consumer) {
    const std::string digits = std::to_string(consumer);
    return sdk::join(consumer_tag_prefix, std::string(10 - digits.size(), '0'), digits);
}

amqp_table_entry_t offset_argument(std::optional<amqp_field_value_t> offset) {
    return {bytes_of("x-stream-offset"), offset.value_or(amqp_field_value_t{})};
}

// Null unless the table has a field of that name and kind.
const amqp_field_value_t* field_in(const amqp_table_t& table, std::string_view name, std::uint8_t kind) noexcept {
    for (const amqp_table_entry_t& entry : std::span(table.entries, static_cast<std::size_t>(table.num_entries)))
        if (view_of(entry.key) == name && entry.value.kind == kind) return &entry.value;
    return nullptr;
}

std::string_view reason_of(int status) {
    switch (status) {
        case AMQP_STATUS_SOCKET_ERROR:
        case AMQP_STATUS_SOCKET_CLOSED:
        case AMQP_STATUS_CONNECTION_CLOSED: return "the connection was closed";
        case AMQP_STATUS_TIMEOUT: return "the server did not respond in time";
        case AMQP_STATUS_HEARTBEAT_TIMEOUT: return "the server's heartbeats have stopped";
        case AMQP_STATUS_BAD_AMQP_DATA:
        case AMQP_STATUS_INCOMPATIBLE_AMQP_VERSION: return "the server's response is not AMQP 0-9-1";
        case AMQP_STATUS_SSL_ERROR: return "the TLS connection failed";
        case AMQP_STATUS_SSL_CONNECTION_FAILED: return "the TLS handshake failed; check the port and the certificates";
        case AMQP_STATUS_SSL_PEER_VERIFY_FAILED: return "the server's certificate cannot be verified";
        default: return amqp_error_string2(status);
    }
}

}  // namespace

amqp_socket_t* connection::tls_socket(const std::string& host) {
    const broker::tls_settings& tls = config_.tls;
    amqp_socket_t* const made = amqp_ssl_socket_new(get());
    if (!made) throw std::bad_alloc();
    auto* const context = static_cast<SSL_CTX*>(amqp_ssl_socket_get_context(made));
    amqp_ssl_socket_set_verify_peer(made, !tls.accept_invalid_certs);
    // OpenSSL compares the name: the library knows no addresses in certificates.
    amqp_ssl_socket_set_verify_hostname(made, false);
    X509_VERIFY_PARAM* const wanted = SSL_CTX_get0_param(context);
    if (!X509_VERIFY_PARAM_set1_ip_asc(wanted, host.c_str()) && !X509_VERIFY_PARAM_set1_host(wanted, host.c_str(), 0))
        throw std::bad_alloc();
    if (!tls.ca_file) SSL_CTX_set_default_verify_paths(context);
    if (tls.ca_file && amqp_ssl_socket_set_cacert(made, tls.ca_file->c_str())) throw sdk::bad_config("tls.ca_file: holds no certificate");
    amqp_ssl_socket_set_key_passwd(made, tls.cert_password ? tls.cert_password->c_str() : "");
    if (tls.cert_file && amqp_ssl_socket_set_key(made, tls.cert_file->c_str(), tls.key_file->c_str()))
        throw sdk::bad_config("tls: cert_file, key_file and cert_password do not match");
    return made;
}

void connection::open(const connection* beside) {
    config_.check_files();
    if (beside) failover_ = beside->failover_;
    failover_.connect(config_.servers(), [this](const broker::url& server) { open_at(server); });
}

void connection::open_at(const broker::url& server) {
    close(false);
    if (address_ != server.address()) next_size_limit_ = UINT64_MAX;
    size_limit_ = std::exchange(next_size_limit_, UINT64_MAX);
    address_ = server.address();
    is_encrypted_ = config_.uses_tls(server);
    state_.reset(amqp_new_connection());
    amqp_socket_t* const made = !state_ ? nullptr : is_encrypted_ ? tls_socket(server.host) : amqp_tcp_socket_new(get());
    if (!made) throw std::bad_alloc();
    const timeval timeout = interval_of(config_.connect_timeout_ms);
    if (const int status = amqp_socket_open_noblock(made, server.host.c_str(), server.port, &timeout)) {
        const bool lacks_reason = status == AMQP_STATUS_SOCKET_ERROR || status == AMQP_STATUS_SSL_CONNECTION_FAILED ||
                                  status == AMQP_STATUS_HOSTNAME_RESOLUTION_FAILED;
        const auto reason = lacks_reason ? broker::connect_error(server.host, server.port) : std::nullopt;
        const std::string advice = !reason && status == AMQP_STATUS_SSL_CONNECTION_FAILED ? broker::plain_scheme_advice("amqp") : "";
        throw sdk::failure(status == AMQP_STATUS_SSL_PEER_VERIFY_FAILED ? sdk::status::bad_config : sdk::status::retry,
                           sdk::join("cannot connect to ", address_, ": ", reason.value_or(std::string(reason_of(status))), advice));
    }
    {
        std::lock_guard lock(mutex_);
        socket_ = ::fcntl(amqp_get_sockfd(get()), F_DUPFD_CLOEXEC, 0);
    }
    if (socket_ < 0) throw sdk::retry_later("out of file descriptors");
    amqp_set_handshake_timeout(get(), &timeout);
    amqp_set_rpc_timeout(get(), &timeout);
    create_small_pools();
    log_in(server);
    beat_sent_.restart();
    amqp_channel_open(get(), channel);
    require_answer();
}

// The library reallocates its write buffer. Shrinking it first keeps the copy from making unused pages resident.
void connection::resize_frames(int frame_max) {
    for (const int size : {pool_page_bytes, frame_max}) require(amqp_tune_connection(get(), side_channel, size, amqp_get_heartbeat(get())));
}

// At the first frame of a channel, the library gives it a pool of zeroed pages of frame_max bytes each. So it parses a heartbeat for each
// channel while that limit is small. A larger frame later gets a block of its own, which is freed after use.
void connection::create_small_pools() {
    const auto parse = [this](std::array<std::uint8_t, 8> bytes) {
        amqp_frame_t ignored;
        require(std::min(amqp_handle_input(get(), {bytes.size(), bytes.data()}, &ignored), 0));
    };
    parse({'A', 'M', 'Q', 'P', 0, 0, 9, 1});  // the limit cannot change before the first input
    resize_frames(pool_page_bytes);
    for (std::uint8_t number = 0; number <= side_channel; ++number) parse({AMQP_FRAME_HEARTBEAT, 0, number, 0, 0, 0, 0, AMQP_FRAME_END});
    resize_frames(AMQP_DEFAULT_FRAME_SIZE);
}

void connection::log_in(const broker::url& server) {
    const amqp_field_value_t yes{AMQP_FIELD_KIND_BOOLEAN, {.boolean = 1}};
    amqp_table_entry_t able[] = {{bytes_of("consumer_cancel_notify"), yes}, {bytes_of("connection.blocked"), yes}};
    amqp_table_entry_t about[] = {{bytes_of("capabilities"), {AMQP_FIELD_KIND_TABLE, {.table = {2, able}}}},
                                  {bytes_of("connection_name"), {AMQP_FIELD_KIND_UTF8, {.bytes = bytes_of("mqbridge")}}}};
    const amqp_table_t client{2, about};
    const auto in_url = server.parameters.find("auth_mechanism");
    const bool is_external = in_url == server.parameters.end() ? config_.sasl_mechanism == "external" : in_url->second == "external";
    // 0 means no limit in AMQP, and RabbitMQ 4 closes the connection for less than 8192.
    const int frame_max = number_in_url(server, "frame_max", 0);
    const amqp_rpc_reply_t reply = amqp_login_with_properties(
        get(), server.path.empty() ? "/" : server.path.c_str(), side_channel,
        frame_max == 0 ? AMQP_DEFAULT_FRAME_SIZE : std::max(frame_max, 8192), number_in_url(server, "heartbeat", 10), &client,
        is_external ? AMQP_SASL_METHOD_EXTERNAL : AMQP_SASL_METHOD_PLAIN, config_.username.value_or(server.user.value_or("guest")).c_str(),
        config_.password.value_or(server.password.value_or("guest")).c_str());
    require_login(reply, is_external);
}

void connection::require_login(const amqp_rpc_reply_t& reply, bool is_external) {
    if (reply.reply_type == AMQP_RESPONSE_LIBRARY_EXCEPTION && reply.library_error == AMQP_STATUS_BROKER_UNSUPPORTED_SASL_METHOD)
        throw sdk::bad_config("cannot connect to ", address_, ": the broker does not offer the authentication mechanism ",
                              is_external ? "EXTERNAL" : "PLAIN", "; change sasl_mechanism, or the broker's auth_mechanisms");
    if (reply.reply_type == AMQP_RESPONSE_LIBRARY_EXCEPTION)
        throw sdk::disconnected("cannot connect to ", address_, ": the AMQP handshake failed, because ", reason_of(reply.library_error),
                                "; check the port", is_encrypted_ ? " and the option tls" : broker::tls_port_advice());
    try {
        require(reply);
    } catch (const sdk::failure& refused) { throw sdk::failure(refused.answer, sdk::join("cannot connect to ", refused.what())); }
}

void connection::take_large_frames() { resize_frames(std::max(amqp_get_frame_max(get()), 1 << 20)); }

// amqp_channel_close would keep every delivery that precedes the answer in memory.
bool connection::close_channel() noexcept {
    amqp_channel_close_t request{AMQP_REPLY_SUCCESS, amqp_empty_bytes, 0, 0};
    if (amqp_send_method(get(), channel, AMQP_CHANNEL_CLOSE_METHOD, &request) != AMQP_STATUS_OK) return false;
    const timeval timeout = interval_of(1000);
    for (broker::pace waited; !waited.is_due(std::chrono::seconds(2));) {
        amqp_maybe_release_buffers(get());
        amqp_frame_t frame;
        if (amqp_simple_wait_frame_noblock(get(), &frame, &timeout) != AMQP_STATUS_OK) return false;
        if (frame.frame_type != AMQP_FRAME_METHOD) continue;
        if (frame.payload.method.id == AMQP_CONNECTION_CLOSE_METHOD) return false;
        if (frame.channel == channel && frame.payload.method.id == AMQP_CHANNEL_CLOSE_OK_METHOD) return true;
    }
    return false;
}

void connection::close(bool in_order) noexcept {
    pollfd room{socket_, POLLOUT, 0};
    if (in_order && !is_blocked_ && ::poll(&room, 1, 0) == 1) {
        const timeval timeout = interval_of(1000);
        flush();
        amqp_set_rpc_timeout(get(), &timeout);
        if (close_channel()) amqp_connection_close(get(), AMQP_REPLY_SUCCESS);
    }
    state_.reset();
    properties_buffer_.reset();
    pending_counts_ = 0;
    is_blocked_ = is_corked_ = has_side_channel_ = false;
    std::lock_guard lock(mutex_);
    if (socket_ >= 0) ::close(std::exchange(socket_, -1));
}

void connection::interrupt() noexcept {
    std::lock_guard lock(mutex_);
    if (socket_ >= 0) ::shutdown(socket_, SHUT_RDWR);
}

void connection::require(int status) const {
    if (status != AMQP_STATUS_OK) throw sdk::disconnected(address_, ": ", reason_of(status));
}

void connection::require(const amqp_rpc_reply_t& reply) {
    if (reply.reply_type == AMQP_RESPONSE_NORMAL) return;
    if (reply.reply_type == AMQP_RESPONSE_SERVER_EXCEPTION) take_method(reply.reply);
    require(reply.library_error ? reply.library_error : AMQP_STATUS_UNEXPECTED_STATE);
}

std::optional<refusal> connection::attempt(const std::function<void()>& request) {
    flush();
    if (!std::exchange(has_side_channel_, true)) amqp_channel_open(get(), side_channel), require_answer();
    request();
    const amqp_rpc_reply_t reply = amqp_get_rpc_reply(get());
    if (reply.reply_type != AMQP_RESPONSE_SERVER_EXCEPTION || reply.reply.id != AMQP_CHANNEL_CLOSE_METHOD)
        return require(reply), std::nullopt;
    const auto& closed = *static_cast<const amqp_channel_close_t*>(reply.reply.decoded);
    refusal why{closed.reply_code, std::string(view_of(closed.reply_text))};
    amqp_channel_close_ok_t closed_ok{};
    require(amqp_send_method(get(), side_channel, AMQP_CHANNEL_CLOSE_OK_METHOD, &closed_ok));
    has_side_channel_ = false;
    return why;
}

void connection::close_side_channel() {
    if (std::exchange(has_side_channel_, false)) require(amqp_channel_close(get(), side_channel, AMQP_REPLY_SUCCESS));
}

// The request needs no permission, and the side channel has no consumer that it could limit.
void connection::make_round_trip() {
    attempt([this] { amqp_basic_qos(get(), side_channel, 0, 1, false); });
}

std::uint32_t connection::consumers_of(std::string_view queue) {
    const auto* const found = amqp_queue_declare(get(), channel, bytes_of(queue), true, false, false, false, amqp_empty_table);
    require_answer();
    return found->consumer_count;
}

bool connection::is_rabbitmq() const noexcept {
    const auto* const product = field_in(*amqp_get_server_properties(get()), "product", AMQP_FIELD_KIND_UTF8);
    return product && view_of(product->value.bytes).find("RabbitMQ") != std::string_view::npos;
}

std::optional<bool> connection::capability(std::string_view name) const noexcept {
    const auto* const all = field_in(*amqp_get_server_properties(get()), "capabilities", AMQP_FIELD_KIND_TABLE);
    const auto* const entry = all ? field_in(all->value.table, name, AMQP_FIELD_KIND_BOOLEAN) : nullptr;
    if (!entry) return std::nullopt;
    return entry->value.boolean != 0;
}

void connection::set_prefetch(std::uint16_t count) {
    amqp_basic_qos(get(), channel, 0, count, false);
    require_answer();
}

void connection::consume(std::string_view queue, std::uint32_t consumer, std::optional<amqp_field_value_t> stream_offset) {
    amqp_table_entry_t offset = offset_argument(stream_offset);
    amqp_basic_consume(get(), channel, bytes_of(queue), bytes_of(tag_of(consumer)), false, false, false, {stream_offset ? 1 : 0, &offset});
    require_answer();
}

void connection::consume_without_acknowledging(std::string_view queue) {
    amqp_basic_consume(get(), channel, bytes_of(queue), amqp_empty_bytes, false, true, false, amqp_empty_table);
    require_answer();
}

// next() skips the answers.
void connection::add_consumer(std::string_view queue, std::uint32_t consumer, std::uint16_t prefetch,
                              std::optional<amqp_field_value_t> stream_offset) {
    const std::string tag = tag_of(consumer);
    amqp_table_entry_t offset = offset_argument(stream_offset);
    amqp_basic_qos_t limit{0, prefetch, false};
    amqp_basic_consume_t request{};
    request.queue = bytes_of(queue);
    request.consumer_tag = bytes_of(tag);
    request.arguments = {stream_offset ? 1 : 0, &offset};
    cork(true);
    require(amqp_send_method(get(), channel, AMQP_BASIC_QOS_METHOD, &limit));
    require(amqp_send_method(get(), channel, AMQP_BASIC_CONSUME_METHOD, &request));
}

void connection::cancel_consumer(std::uint32_t consumer) {
    const std::string tag = tag_of(consumer);
    amqp_basic_cancel_t request{bytes_of(tag), false};
    require(amqp_send_method(get(), channel, AMQP_BASIC_CANCEL_METHOD, &request));
}

// RabbitMQ looks at the permission before it refuses a priority that is no number.
void connection::try_reading(std::string_view queue) {
    amqp_table_entry_t wrong{bytes_of("x-priority"), {AMQP_FIELD_KIND_UTF8, {.bytes = bytes_of("mqbridge check")}}};
    amqp_basic_qos(get(), channel, 0, 1, false);
    amqp_basic_consume(get(), channel, bytes_of(queue), amqp_empty_bytes, false, false, false, {1, &wrong});
    try {
        require_answer();
    } catch (const sdk::failure& refused) {
        if (refused.answer == sdk::status::bad_config) throw;
    }
}

void connection::try_writing(std::string_view exchange, std::string_view key) {
    amqp_tx_select(get(), channel);
    require_answer();
    require(amqp_basic_publish(get(), channel, bytes_of(exchange), bytes_of(key), false, false, nullptr, amqp_empty_bytes));
    amqp_tx_rollback(get(), channel);
    require_answer();
}

void connection::select_confirms() {
    const std::optional<bool> has_confirms = capability("publisher_confirms");
    if (has_confirms == false)
        throw sdk::bad_config(address_,
                              ": the broker announces that it has no publisher_confirms, which the output needs to detect a loss");
    amqp_confirm_select(get(), channel);
    try {
        require_answer();
    } catch (const sdk::failure& failed) {
        if (has_confirms) throw;
        throw sdk::failure(failed.answer,
                           sdk::join(failed.what(), "; the output needs publisher_confirms, which the broker does not announce"));
    }
}

}  // namespace mqb::amqp
