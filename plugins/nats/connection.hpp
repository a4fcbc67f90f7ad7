// connection: one connection of nats.c with subscriptions, whose messages wait for our thread. It never reconnects by itself: what the
// library would keep meanwhile counts as sent without being so (C018).
#pragma once

#include "connector.hpp"

#include <mqb/sdk/broker/endpoint.hpp>

#include <deque>

namespace mqb::nats {

using message = broker::owned<natsMsg, natsMsg_Destroy>;

// Threads: one. Errors: disconnected, or bad_config for what the server does not permit.
class connection {
public:
    connection(const config& with, connector& by);
    connection(const connection&) = delete;
    ~connection();

    natsConnection* get() const noexcept { return handle_.get(); }
    pollfd watched() const noexcept;

    // group: empty for none.
    void subscribe(const std::string& subject, const std::string& group = {});
    // What is on its way still comes, until has_ended().
    void unsubscribe();
    bool has_ended() const;
    // Throws if it is broken.
    void check();
    // Appends what has come.
    void collect(std::deque<message>& to);
    // Messages that the library had no room for, since the last call.
    std::int64_t take_dropped();

    void publish(const char* subject, std::string_view body, const char* reply = nullptr);
    // Throws rejected for one that is larger than the server takes (C023).
    void publish(const message& one);
    // Waits until the server has seen everything.
    void round_trip();
    void write_now();

    // Where it is set, a subject outside of JetStream that may not be published to is no error.
    std::function<void(const std::string&)> on_denied_reply;

private:
    struct inbox;
    void require(natsStatus status);

    const config& config_;
    connector& connector_;
    std::string servers_, denied_;  // for people
    std::shared_ptr<inbox> inbox_;  // with the thread of the subscription, which may outlive this
    connection_handle handle_;
    std::vector<broker::owned<natsSubscription, natsSubscription_Destroy>> subscriptions_;
    std::int64_t dropped_ = 0;
};

}  // namespace mqb::nats
