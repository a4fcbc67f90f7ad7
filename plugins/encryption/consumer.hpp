// Consumer: opens the envelopes that an input gives.
#pragma once

#include "bound_metadata.hpp"
#include "config.hpp"

#include "codec/opener.hpp"
#include "payload/consumer.hpp"

namespace mqb::encrypting {

class consumer final : public payload::consumer {
public:
    consumer(const sdk::context& made, const config& with);

private:
    std::optional<payload::byte_block> rewrite(const mqb_message& of, std::string& why) override;

    codec::opener opener_;
    bound_metadata bound_;
};

}  // namespace mqb::encrypting
