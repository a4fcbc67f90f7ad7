// Renews the locks of the messages that an input holds. Service Bus redelivers a message whose lock expires, and ignores its settlement.
#pragma once

#include "../transport/management_node.hpp"

#include <mqb/sdk/metadata.hpp>

namespace mqb::amqp1 {

// It lives as long as one link. Threads: one.
class lock_keeper {
public:
    lock_keeper(sdk::host_ref host, connection& transport, const receiver& source);

    void add(pn_delivery_t* delivery, sdk::metadata_view metadata);
    // Returns false if the lock was lost, or was not added because its message arrived during a stop.
    bool remove(pn_delivery_t* delivery);
    bool is_lost(pn_delivery_t* delivery) const;
    // Waits for the server if a lock is due.
    void renew_due();

private:
    struct lock {
        pn_uuid_t token;
        broker::clock::time_point renew_at;
        bool is_lost = false;
    };

    void renew(std::span<lock* const> locks);
    management_response request_renewal(std::span<lock* const> locks);

    sdk::host_ref host_;
    management_node node_;
    const std::string link_name_;
    std::map<pn_delivery_t*, lock> locks_;
    broker::pace scanned_;
    bool has_warned_ = false;
};

}  // namespace mqb::amqp1
