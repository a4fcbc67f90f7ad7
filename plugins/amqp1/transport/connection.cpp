#include "connection.hpp"

#include "sender.hpp"

#include <mqb/sdk/broker/tls_advice.hpp>

#include <proton/sasl.h>

namespace mqb::amqp1 {

namespace {

// A session's context is set until it is freed, which must wait for both ends and happen once. That also frees its links.
void free_if_ended(pn_session_t* session) {
    if (pn_session_state(session) != (PN_LOCAL_CLOSED | PN_REMOTE_CLOSED) || pn_session_get_context(session) == nullptr) return;
    pn_session_set_context(session, nullptr);
    pn_session_free(session);
}

net::client_socket connected_socket(const config& settings, const broker::url& server) {
    net::client_socket socket(server.address(), settings.connect_timeout_ms);
    socket.connect(server.host, server.port);
    if (settings.uses_tls(server)) socket.start_tls(settings.tls, server.host, "amqp");
    return socket;
}

}  // namespace

void connection::open(const container& identity) {
    is_interrupted_ = false;
    config_.check_files();
    failover_.connect(config_.servers(), [&](const broker::url& server) { open_at(server, identity); });
}

void connection::open_at(const broker::url& server, const container& identity) {
    close();
    address_ = server.address();
    host_name_ = server.host;
    socket_.emplace(connected_socket(config_, server));
    if (pn_connection_driver_init(&driver_, nullptr, nullptr) != 0) throw std::bad_alloc();
    configure_login(server);
    pn_transport_set_max_frame(driver_.transport, max_frame_size);
    pn_transport_set_idle_timeout(driver_.transport, config_.idle_timeout_ms);
    pn_connection_set_container(driver_.connection, identity.id.c_str());
    pn_connection_set_hostname(driver_.connection, config_.virtual_host.value_or(server.host).c_str());
    if (identity.is_exclusive) put_symbols(pn_connection_desired_capabilities(driver_.connection), {exclusive_capability});
    pn_data_t* const properties = pn_connection_properties(driver_.connection);
    enter_new_map(properties);
    put_symbol(properties, "product");
    put_string(properties, "mqbridge");
    pn_connection_open(driver_.connection);
    dispatch_events();  // binds the transport, which holds the properties of the server
    try {
        await("complete the login", [this] {
            const bool will_close = flag_entry(pn_connection_remote_properties(driver_.connection), "amqp:connection-establishment-failed");
            return (pn_connection_state(driver_.connection) & PN_REMOTE_ACTIVE) != 0 && !will_close;
        });
    } catch (const sdk::failure& failed) {
        // A TLS port may hang up without a byte. The socket then fails before Proton does.
        const bool is_silent = pn_transport_get_frames_input(driver_.transport) == 0 && !pn_connection_driver_read_closed(&driver_);
        if (failed.answer != sdk::status::disconnected || !is_silent || config_.uses_tls(server)) throw;
        throw sdk::disconnected(failed.what(), broker::tls_port_advice());
    }
    is_open_ = true;
}

// Proton does not see our TLS. By default it would skip PLAIN as insecure and log in anonymously.
void connection::configure_login(const broker::url& server) {
    mechanism_ = config_.mechanism_for(server);
    pn_sasl_t* const sasl = pn_sasl(driver_.transport);
    pn_sasl_allowed_mechs(sasl, mechanism_.c_str());
    pn_sasl_set_allow_insecure_mechs(sasl, true);
    if (mechanism_ != "PLAIN") return;
    pn_connection_set_user(driver_.connection, config_.username.value_or(server.user.value_or("")).c_str());
    pn_connection_set_password(driver_.connection, config_.password.value_or(server.password.value_or("")).c_str());
}

// RabbitMQ processes each session separately, so only the end of a session shows that its acknowledgements have been applied.
void connection::close() noexcept {
    constexpr std::chrono::seconds patience(2);
    if (std::exchange(is_open_, false)) {
        try {
            const auto have_sessions_ended = [this] { return pn_session_head(driver_.connection, PN_REMOTE_ACTIVE) == nullptr; };
            if (wait_for(patience, have_sessions_ended)) {
                pn_connection_close(driver_.connection);
                wait_for(patience, [] { return false; });
            }
        } catch (const std::exception&) {}  // the server's close frame also ends the wait this way
    }
    if (driver_.transport != nullptr) pn_connection_driver_destroy(&driver_);
    driver_ = {};
    socket_.reset();
    is_congested_ = false;
}

// The window is counted in frames. It bounds the bytes that Proton holds for a receiver that is not read.
shared_session connection::open_session() {
    pn_session_t* const session = pn_session(driver_.connection);
    if (session == nullptr) throw sdk::disconnected(address_, " allows no further session");
    pn_session_set_context(session, this);
    pn_session_set_incoming_capacity(session, std::size_t{1024} * max_frame_size);
    pn_session_open(session);
    return {session, pn_session_close};
}

void connection::await_ended_sessions() {
    await("end a session", [this] { return pn_session_head(driver_.connection, PN_LOCAL_CLOSED | PN_REMOTE_ACTIVE) == nullptr; });
}

// The limit lets receivers empty Proton's buffers, which never shrink.
void connection::read() try {
    constexpr std::size_t max_bytes = 64 << 10;
    dispatch_events();
    for (std::size_t total = 0; total < max_bytes || socket_->has_buffered_input();) {
        const pn_rwbytes_t buffer = pn_connection_driver_read_buffer(&driver_);
        if (buffer.size == 0) break;
        const std::size_t size = socket_->read({buffer.start, buffer.size});
        if (size == 0) break;
        total += size;
        pn_connection_driver_read_done(&driver_, size);
        dispatch_events();
    }
    const auto now = std::chrono::duration_cast<std::chrono::milliseconds>(broker::clock::now().time_since_epoch());
    const std::chrono::milliseconds deadline(pn_transport_tick(driver_.transport, now.count()));
    next_heartbeat_ = deadline.count() == 0 ? broker::clock::time_point::max() : broker::clock::time_point(deadline);
    dispatch_events();
} catch (...) {
    is_open_ = false;
    throw;
}

void connection::write() try {
    is_congested_ = false;
    while (!is_congested_) {
        dispatch_events();
        const pn_bytes_t bytes = pn_connection_driver_write_buffer(&driver_);
        if (bytes.size == 0) {
            std::erase_if(streaming_senders_, [](const sender* stream) { return !stream->is_streaming(); });
            if (std::ranges::none_of(streaming_senders_, &sender::feed)) break;
            continue;
        }
        const std::size_t size = socket_->write(view_of(bytes));
        is_congested_ = size == 0;
        next_heartbeat_ = {};  // Proton dates a write by its next tick
        pn_connection_driver_write_done(&driver_, size);
    }
    dispatch_events();
} catch (...) {
    is_open_ = false;
    throw;
}

bool connection::wait_for(std::chrono::milliseconds limit, const std::function<bool()>& condition) {
    const auto deadline = broker::clock::now() + limit;
    if (condition()) return true;
    while (broker::clock::now() < deadline) {
        write();
        if (condition()) return true;
        if (is_interrupted_.exchange(false)) {
            is_open_ = false;
            throw sdk::disconnected("the wait for ", address_, " was cancelled");
        }
        pollfd readiness = watched();
        ::poll(&readiness, 1, 50);
        read();
        has_waited_ = true;
    }
    return condition();
}

void connection::await(std::string_view action, const std::function<bool()>& condition) {
    if (wait_for(std::chrono::milliseconds(config_.connect_timeout_ms), condition)) return;
    is_open_ = false;
    throw sdk::disconnected(address_, " did not ", action, " within connect_timeout");
}

void connection::dispatch_events() {
    while (pn_event_t* const event = pn_connection_driver_next_event(&driver_)) {
        switch (pn_event_type(event)) {
            case PN_DELIVERY:
                if (link* const owner = link::of(event)) owner->on_delivery(pn_event_delivery(event));
                break;
            case PN_LINK_REMOTE_DETACH:
                if (link* const owner = link::of(event)) owner->on_detach();
                break;
            case PN_SESSION_LOCAL_CLOSE:
            case PN_SESSION_REMOTE_CLOSE: free_if_ended(pn_event_session(event)); break;
            case PN_CONNECTION_REMOTE_CLOSE: throw close_failure();
            case PN_TRANSPORT_ERROR:
            case PN_TRANSPORT_CLOSED: throw transport_failure();
            default: break;
        }
    }
}

sdk::failure connection::close_failure() const {
    pn_condition_t* const condition = pn_connection_remote_condition(driver_.connection);
    const error_condition error = error_condition::of(condition);
    if (error.name == "amqp:invalid-field" && text_entry(pn_condition_info(condition), "invalid-field") == "container-id")
        return sdk::disconnected(id_in_use_error, " \"", pn_connection_get_container(driver_.connection), "\" to end at ", address_,
                                 config_.client_id ? "" : broker::pending_first_advice);
    const bool is_refusal = !is_open_ && (error.is_forbidden() || error.is_invalid() || error.is_missing());
    return {is_refusal ? sdk::status::bad_config : sdk::status::disconnected,
            sdk::join(address_, " closed the connection: ", error.text())};
}

sdk::failure connection::transport_failure() const {
    const error_condition error = error_condition::of(pn_transport_condition(driver_.transport));
    if (error.is_overload()) return sdk::disconnected(address_, " sent no heartbeat within idle_timeout");
    if (is_open_) return sdk::disconnected(address_, ": ", error.text());
    if (!error.is_forbidden())
        return sdk::disconnected(address_, ": ", error.text(), "; check that the port serves AMQP 1.0",
                                 socket_ && socket_->has_tls() ? "" : broker::tls_port_advice());
    pn_sasl_t* const sasl = pn_sasl(driver_.transport);
    if (pn_sasl_get_mech(sasl) == nullptr)
        return sdk::bad_config(address_, " does not offer a login by SASL ", mechanism_,
                               "; check username, password, sasl_mechanism and tls");
    const bool is_temporary = pn_sasl_outcome(sasl) == PN_SASL_TEMP || pn_sasl_outcome(sasl) == PN_SASL_SYS;
    return {is_temporary ? sdk::status::disconnected : sdk::status::bad_config,
            sdk::join(address_, " refused the login by SASL ", mechanism_,
                      mechanism_ == "EXTERNAL" ? "; check tls.cert_file" : "; check username and password")};
}

}  // namespace mqb::amqp1
