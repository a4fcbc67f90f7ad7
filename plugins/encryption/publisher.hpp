// Publisher: seals what an output is given.
#pragma once

#include "bound_metadata.hpp"
#include "config.hpp"

#include "codec/sealer.hpp"
#include "payload/publisher.hpp"

namespace mqb::encrypting {

// Each payload becomes one envelope; one that is null stays null.
class publisher final : public payload::publisher {
public:
    publisher(const sdk::context& made, const config& with);

private:
    void change(one_send& s) override;

    codec::sealer sealer_;
    bound_metadata bound_;
};

}  // namespace mqb::encrypting
