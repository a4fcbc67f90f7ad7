// Consumer: decompresses what an input gives.
#pragma once

#include "config.hpp"
#include "unpacker.hpp"

#include "payload/consumer.hpp"

#include <optional>

namespace mqb::compressing {

// A batch of which much comes out is given in parts, so that no more than twice the limit of one payload is in memory for each.
class consumer final : public payload::consumer {
public:
    consumer(const sdk::context& made, const config& with);

private:
    std::optional<payload::byte_block> rewrite(const mqb_message& of, std::string& why) override;

    std::optional<unpacker> unpacker_;  // none: algorithm none
};

}  // namespace mqb::compressing
