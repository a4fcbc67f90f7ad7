// Publisher: seals what an output is given.
#pragma once

#include "config.hpp"

#include "payload/stateless_middleware.hpp"

namespace mqb::encrypting {

// Each payload becomes one envelope; one that is null stays null.
class publisher final : public payload::stateless_publisher {
public:
    publisher(const sdk::context& made, const config& with);
};

}  // namespace mqb::encrypting
