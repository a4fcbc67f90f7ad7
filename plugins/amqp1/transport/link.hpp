// What senders and receivers share: attaching to a node of the server, and learning why the link has ended.
#pragma once

#include "connection.hpp"

namespace mqb::amqp1 {

struct link_settings {
    std::string address = {};
    std::vector<std::string_view> capabilities = {};  // of the node
    std::string name = broker::unique_name();
    // By default a link has its own session, because RabbitMQ ends the whole session for an error of one link.
    shared_session session = {};
    bool is_durable = false;  // the node outlives the link
};

// States: created -> attaching -> attached -> ended. A refused link goes from attaching to ended. Threads: that of the connection.
class link {
public:
    link(const link&) = delete;
    link& operator=(const link&) = delete;
    virtual ~link();

    // For further settings before attach().
    pn_link_t* raw() const noexcept { return link_; }
    pn_terminus_t* node() const { return pn_link_is_sender(link_) ? pn_link_target(link_) : pn_link_source(link_); }
    // The node as the server describes it.
    pn_terminus_t* remote_node() const { return pn_link_is_sender(link_) ? pn_link_remote_target(link_) : pn_link_remote_source(link_); }

    void begin_attach() { pn_link_open(link_); }
    // Waits for the server, and returns whether it has accepted the link.
    bool try_attach();
    // Throws refusal() instead.
    void attach();
    broker::clock::duration attach_time() const noexcept { return attach_time_; }

    bool has_ended() const;
    error_condition error() const;
    // It is bad_config if another attempt cannot help.
    sdk::failure refusal() const;
    // Throws disconnected.
    void require_attached() const;

    const std::string& address() const noexcept { return address_; }
    std::string_view name() const { return pn_link_name(link_); }

    // For the connection.
    static link* of(pn_event_t* event) { return static_cast<link*>(pn_link_get_context(pn_event_link(event))); }
    virtual void on_delivery(pn_delivery_t*) {}
    void on_detach() noexcept { is_detached_ = true; }

protected:
    link(connection& transport, const link_settings& settings, pn_link_t* (*create)(pn_session_t*, const char*));

    connection& connection_;

private:
    bool has_session_ended() const { return (pn_session_state(session_.get()) & PN_REMOTE_CLOSED) != 0; }

    const shared_session session_;
    pn_link_t* const link_;  // the session owns it
    const std::string address_;
    const bool is_durable_;
    bool is_detached_ = false;
    broker::clock::duration attach_time_{};
};

}  // namespace mqb::amqp1
