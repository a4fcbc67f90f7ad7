// connection: one connection of nats.c with one subscription, whose messages wait for our thread. It never reconnects by itself: what the
// library would keep meanwhile counts as sent without being so (C018).
#pragma once

#include "config.hpp"

#include <mqb/sdk/broker/endpoint.hpp>

#include <deque>

namespace mqb::nats {

using message = broker::owned<natsMsg, natsMsg_Destroy>;

// What the last call of this thread has failed with.
std::string reason(natsStatus status);

// Threads: one. Errors: disconnected, or bad_config for what the server does not permit.
class connection {
public:
    explicit connection(const config& with);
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

    // Where it is set, a subject outside of JetStream that may not be published to is no error.
    std::function<void(const std::string&)> on_denied_reply;

private:
    struct inbox;
    void require(natsStatus status);

    const config& config_;
    std::string servers_, denied_;  // for people
    std::shared_ptr<inbox> inbox_;  // with the thread of the subscription, which may outlive this
    broker::owned<natsConnection, natsConnection_Destroy> handle_;
    broker::owned<natsSubscription, natsSubscription_Destroy> subscription_;
    std::int64_t dropped_ = 0;
};

}  // namespace mqb::nats
