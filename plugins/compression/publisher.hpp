// Publisher: compresses what an output is given.
#pragma once

#include "config.hpp"

#include "payload/stateless_middleware.hpp"

namespace mqb::compressing {

// Each payload becomes one member of the format; one that is null stays null.
class publisher final : public payload::stateless_publisher {
public:
    publisher(const sdk::context& made, const config& with);
};

}  // namespace mqb::compressing
