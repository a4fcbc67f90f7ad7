// What the consumer needs from a listener or a client, which the option `mode` selects.
#pragma once

#include <mqb/sdk/receive_call.hpp>

namespace mqb::http {

// Threads: as the functions of sdk::consumer with these names.
class source {
public:
    virtual ~source() = default;

    virtual void connect() = 0;
    virtual sdk::status receive(sdk::receive_call& call) = 0;
    virtual void settle(sdk::settle_call& call) = 0;
    virtual void free_batch(void* batch) = 0;
    virtual sdk::status control(sdk::control_call& call) = 0;
    virtual void cancel(std::uint64_t operation) = 0;
};

}  // namespace mqb::http
