// The copies with which a publisher passes sends on unchanged and sees them complete.
#pragma once

#include "core/call_pool.hpp"
#include "core/call_relay.hpp"
#include "core/publisher.hpp"

#include <cstdint>

namespace mqb::core {

struct send_relay : send_call {
    void* owner = nullptr;
    send_call* upper = nullptr;    // null if it is not in use
    std::uint64_t start_mark = 0;  // what the owner has noted at the start
};

// Owner has `void on_completion(send_relay&)`, which is called for a send that was pending, before its caller hears of the end.
// The owner releases each relay, there or when the send has completed at once.
template <class Owner>
class send_relays {
public:
    [[nodiscard]] send_relay& take(Owner& owner, send_call& request) {
        send_relay& relay = pool_.take([](send_relay& created) { created.done = complete; });
        relay.owner = &owner;
        prepare_relay(relay, request);
        return relay;
    }

    void release(send_relay& relay) {
        relay.upper = nullptr;
        pool_.give_back(relay);
    }

    // The call by which the inner side knows this request.
    [[nodiscard]] call& inner_call(call& request) const {
        call* const relay = pool_.find([&](const send_relay& candidate) { return candidate.upper == &request; });
        return relay ? *relay : request;
    }

private:
    static void complete(call& ended, status answer) noexcept {
        auto& relay = static_cast<send_relay&>(ended);
        send_call& upper = *relay.upper;
        static_cast<Owner*>(relay.owner)->on_completion(relay);
        upper.done(upper, answer);
    }

    call_pool<send_relay> pool_;
};

}  // namespace mqb::core
