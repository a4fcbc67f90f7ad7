// The thread and the connections of one endpoint: many that it accepts, or one that it dials.
#pragma once

#include "channel.hpp"
#include "net/acceptor.hpp"
#include "net/secret_watch.hpp"
#include "net/tls.hpp"

#include <mqb/sdk/call.hpp>
#include <mqb/sdk/context.hpp>

#include <unordered_map>

namespace mqb::websocket {

// A derived class calls stop() first in its destructor.
class hub : protected channel_observer {
public:
    virtual ~hub() = default;

    // Threads: the host's.
    sdk::status connect(sdk::connect_call& call);

protected:
    // `with_server` makes it listen. Throws bad_config.
    hub(const sdk::context& made, config with, bool with_server);

    void cancel_connect(std::uint64_t operation);
    // Closes the connections, waiting at most a second for their handshakes, and ends the thread.
    void stop();

    // Threads: the loop's.

    // A connection has opened. `request` is empty for one that was dialled.
    virtual void on_joined(channel& one, const handshake& request) = 0;
    virtual void on_left(channel& one, std::string_view why) = 0;
    virtual void on_tick(net::clock::time_point /*now*/) {}
    virtual std::size_t queued_bytes() const noexcept { return 0; }

    // Null unless that connection is open.
    channel* find(std::uint64_t id) const;
    bool requires_authorization() const noexcept { return !authorizations_.empty(); }
    void stop_accepting() { acceptor_.close(); }
    // The host must not be called once the endpoint is being freed.
    bool is_stopped() const noexcept { return is_stopped_; }

    const sdk::host_ref log_;
    config settings_;
    const bool is_server_;
    net::event_loop loop_;

private:
    struct member {
        std::shared_ptr<channel> connection;
        handshake request;  // until the connection is open
        bool is_admitted = false, has_joined = false;
    };

    std::optional<refusal> on_handshake(channel& of, const handshake& request) final;
    void on_open(channel& of) final;
    void on_closed(channel& of, std::string_view why, bool needs_operator) final;
    bool change_share(std::size_t before, std::size_t after) noexcept final;

    channel& add(net::tcp_socket socket, SSL_CTX* tls);
    void accept(net::tcp_socket socket);
    void dial();
    void refresh_secrets();
    void tick(net::clock::time_point now);
    void warn(std::string_view text) const;
    std::vector<std::shared_ptr<channel>> connections() const;

    const bool is_check_;  // it neither takes nor sends a message
    std::string path_;
    std::vector<std::string> authorizations_;
    net::secret_watch secrets_;
    std::optional<net::server_tls> server_tls_;
    net::acceptor acceptor_;
    std::unordered_map<std::uint64_t, member> members_;
    std::atomic<std::size_t> member_count_{0};
    std::uint64_t last_id_ = 0;
    std::size_t admitted_count_ = 0, receiving_bytes_ = 0;
    sdk::operation<sdk::connect_call> connecting_;
    net::clock::time_point next_refresh_;
    bool has_connected_ = false, is_cancelled_ = false;
    std::atomic<bool> is_stopped_{false};
};

}  // namespace mqb::websocket
