// Joins several sends into one send of the inner side, in their order.
#pragma once

#include "core/publisher.hpp"

#include <list>

namespace mqb::core {

// Every added send completes through `done`, possibly inside `flush`, so `flush` must not be called inside the start of one.
class send_merger {
public:
    class listener {
    public:
        // Before the parts complete: a message has to be sent again, or the connection has failed.
        virtual void on_unfinished() = 0;
        // After them, if the send was pending: `flush` may have more to do.
        virtual void on_completed() = 0;

    protected:
        ~listener() = default;
    };

    // `overlaps`: the inner side accepts a send while others are pending.
    send_merger(publisher& inner, bool overlaps, listener& owner) : inner_(inner), overlaps_(overlaps), owner_(owner) {}

    // With `is_cancelled`, it completes as unsent.
    void add(send_call& part, bool is_cancelled = false) { (is_cancelled ? cancelled_ : waiting_).push_back(&part); }
    // Starts what the inner side can take. False if there was nothing to do.
    bool flush();
    // Also cancels the parts that were sent together with it. False if it is not one of the parts.
    bool cancel(const call& part);
    // Except for empty sends.
    void cancel_waiting();

private:
    struct joined_send : send_call {
        send_merger* owner = nullptr;
        std::vector<send_call*> parts;
        std::vector<std::uint32_t> starts;  // of each part in `all`
        std::vector<message> all;
        std::vector<outcome> results;
        bool is_cancelled = false;

        // The part that has the message, and its index there.
        [[nodiscard]] std::pair<send_call*, std::uint32_t> locate(std::uint32_t index) const;
    };

    void start_next();
    void complete(joined_send& joined, status answer);

    publisher& inner_;
    const bool overlaps_;
    listener& owner_;
    std::vector<send_call*> waiting_, cancelled_;
    std::list<joined_send> pending_;
};

}  // namespace mqb::core
