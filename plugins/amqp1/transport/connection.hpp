// One AMQP connection: moves bytes between the socket and Proton's protocol engine, and passes the engine's events to the links.
#pragma once

#include "../config.hpp"
#include "data.hpp"
#include "net/client_socket.hpp"

#include <mqb/sdk/broker/url.hpp>

#include <proton/connection_driver.h>
#include <proton/engine.h>

namespace mqb::amqp1 {

class sender;

// The session ends with its last owner.
using shared_session = std::shared_ptr<pn_session_t>;

struct container {
    std::string id;
    bool is_exclusive = false;  // the server must refuse a second connection with this id
};

// States: closed -> open -> failed -> closed. Any exception of a function that does I/O leaves it failed. All links and sessions must be
// destroyed before close(). Threads: one, except interrupt().
class connection {
public:
    static constexpr std::uint32_t max_frame_size = 8 << 10;
    static constexpr std::string_view exclusive_capability = "sole-connection-for-container";
    static constexpr std::string_view id_in_use_error = "waiting for another connection with the client id";  // begins that failure

    explicit connection(const config& options) : config_(options) {}
    connection(const connection&) = delete;
    connection& operator=(const connection&) = delete;
    ~connection() { close(); }

    // Logs in to one of the servers.
    void open(const container& identity);
    // Unless it has failed, waits briefly until the server has processed what was sent.
    void close() noexcept;
    // Ends the current wait.
    void interrupt() noexcept { is_interrupted_ = true; }
    bool is_open() const noexcept { return is_open_; }

    // These do not wait. read() also serves the heartbeats.
    void read();
    void write();
    // When read() has to serve them again.
    broker::clock::time_point next_heartbeat() const noexcept { return next_heartbeat_; }
    // Does I/O until the condition holds or the time has passed, and returns whether it holds.
    bool wait_for(std::chrono::milliseconds limit, const std::function<bool()>& condition);
    // The same, but fails after connect_timeout_ms. `action` completes "the server did not …".
    void await(std::string_view action, const std::function<bool()>& condition);
    // Whether a wait has read the socket since the last call.
    bool take_has_waited() noexcept { return std::exchange(has_waited_, false); }
    pollfd watched() const noexcept { return {socket_->descriptor(), static_cast<short>(is_congested_ ? POLLIN | POLLOUT : POLLIN), 0}; }
    bool is_congested() const noexcept { return is_congested_; }

    shared_session open_session();
    // Afterwards, the names of destroyed links can be used again.
    void await_ended_sessions();
    // write() calls feed() on these senders.
    std::vector<sender*>& streaming_senders() noexcept { return streaming_senders_; }

    const std::string& address() const noexcept { return address_; }
    const std::string& host_name() const noexcept { return host_name_; }
    std::string_view server_property(std::string_view name) const {
        return text_entry(pn_connection_remote_properties(driver_.connection), name);
    }
    bool offers(std::string_view capability) const {
        return has_symbol(pn_connection_remote_offered_capabilities(driver_.connection), capability);
    }
    std::size_t max_sessions() const { return std::size_t{pn_transport_remote_channel_max(driver_.transport)} + 1; }
    // How long the server may keep the connection of a client that has vanished; zero if it does not say.
    std::chrono::milliseconds server_idle_timeout() const {
        return 2 * std::chrono::milliseconds(pn_transport_get_remote_idle_timeout(driver_.transport));
    }

private:
    void open_at(const broker::url& server, const container& identity);
    void configure_login(const broker::url& server);
    void dispatch_events();
    sdk::failure transport_failure() const;
    sdk::failure close_failure() const;

    const config& config_;
    broker::failover failover_;
    std::string address_, host_name_, mechanism_;
    std::optional<net::client_socket> socket_;
    pn_connection_driver_t driver_{};
    std::vector<sender*> streaming_senders_;
    broker::clock::time_point next_heartbeat_;
    bool is_open_ = false, is_congested_ = false, has_waited_ = false;
    std::atomic<bool> is_interrupted_{false};
};

}  // namespace mqb::amqp1
