// Consumer: decompresses what an input gives.
#pragma once

#include "config.hpp"

#include "payload/stateless_middleware.hpp"

namespace mqb::compressing {

// A batch of which much comes out is given in parts, so that no more than twice the limit of one payload is in memory for each.
class consumer final : public payload::stateless_consumer {
public:
    consumer(const sdk::context& made, const config& with);
};

}  // namespace mqb::compressing
