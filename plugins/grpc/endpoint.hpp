// The interfaces of the plugin's inputs and outputs. The configuration selects an implementation.
#pragma once

#include "config.hpp"

#include <mqb/sdk/promises.hpp>
#include <mqb/sdk/publisher.hpp>

namespace mqb::grpc {

// The functions follow the contracts of sdk::consumer and sdk::publisher.
class endpoint {
public:
    virtual ~endpoint() = default;
    virtual sdk::status connect(sdk::connect_call& request) = 0;
    virtual sdk::status control(sdk::control_call& /*request*/) { return sdk::status::unsupported; }
    virtual void cancel(std::uint64_t operation) = 0;
};

class input : public endpoint {
public:
    virtual sdk::status receive(sdk::receive_call& request) = 0;
    virtual sdk::status settle(sdk::settle_call& request) {
        request.all_ok();
        return sdk::status::done;
    }
    virtual void free_batch(void* batch) = 0;
};

class output : public endpoint {
public:
    virtual sdk::status send(sdk::send_call& request) = 0;
};

}  // namespace mqb::grpc
