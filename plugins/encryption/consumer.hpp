// Consumer: opens the envelopes that an input gives.
#pragma once

#include "config.hpp"

#include "payload/stateless_middleware.hpp"

namespace mqb::encrypting {

class consumer final : public payload::stateless_consumer {
public:
    consumer(const sdk::context& made, const config& with);
};

}  // namespace mqb::encrypting
