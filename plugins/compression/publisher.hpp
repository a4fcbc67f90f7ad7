// Publisher: compresses what an output is given.
#pragma once

#include "config.hpp"

#include "codec/compressor.hpp"
#include "payload/publisher.hpp"

namespace mqb::compressing {

// Each payload becomes one member of the format; one that is null stays null.
class publisher final : public payload::publisher {
public:
    publisher(const sdk::context& made, const config& with);

private:
    void change(one_send& s) override;

    std::unique_ptr<codec::compressor> compressor_;  // null: algorithm none
};

}  // namespace mqb::compressing
