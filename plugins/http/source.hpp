// What the consumer needs from a listener or a client, which the option `mode` selects.
#pragma once

#include <mqb/sdk/receive_call.hpp>

namespace mqb::http {

// Threads: as the functions of sdk::consumer with these names.
class source {
public:
    virtual ~source() = default;

    // A source overrides these two if it completes them later, and otherwise `connect` and `settle`.
    virtual sdk::status start_connect(sdk::connect_call& /*call*/) {
        connect();
        return sdk::status::done;
    }
    virtual sdk::status start_settle(sdk::settle_call& call) {
        settle(call);
        return sdk::status::done;
    }

    virtual void connect() {}
    virtual sdk::status receive(sdk::receive_call& call) = 0;
    virtual void settle(sdk::settle_call& /*call*/) {}
    virtual void free_batch(void* batch) = 0;
    virtual sdk::status control(sdk::control_call& call) = 0;
    virtual void cancel(std::uint64_t operation) = 0;
};

}  // namespace mqb::http
