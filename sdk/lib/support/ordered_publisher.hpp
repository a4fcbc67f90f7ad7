// A broker publisher that keeps the order of messages across retries.
#pragma once

#include <mqb/sdk/broker/publisher.hpp>

namespace mqb::support {

// The derived class confirms or refuses each message, or throws, which returns every open send. It must not call put_off.
class ordered_publisher : public sdk::broker::publisher {
public:
    using publisher::publisher;

    void cancel(std::uint64_t id) {
        has_cancelled_send_ = true;
        publisher::cancel(id);
    }

protected:
    // Call it in open().
    void begin_connection() noexcept { has_cancelled_send_ = false; }
    // Call it in publish(): the sends behind a cancelled one must not overtake it.
    void require_no_gap() const {
        if (has_cancelled_send_) throw sdk::disconnected("an earlier send was cancelled");
    }

private:
    std::atomic<bool> has_cancelled_send_ = false;
};

}  // namespace mqb::support
