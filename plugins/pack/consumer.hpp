// Consumer: gives the messages of packed payloads, one by one.
#pragma once

#include "config.hpp"
#include "packed_batch.hpp"

#include "payload/part_consumer.hpp"

#include <mqb/sdk/promises.hpp>

namespace mqb::packing {

// A packed message is settled below when all messages of it are: with NACK if one of them was, so that all come again; else with REJECT if
// one was; else with ACK. What a receive has no room for is given to the next one.
class consumer final : public payload::part_consumer {
public:
    consumer(const sdk::context& made, const unpack_config& with);
    // One answer cannot be that of several.
    static void promise(const unpack_config&, sdk::promises& inner) noexcept {
        inner.dispositions &= MQB_BIT(MQB_ACK) | MQB_BIT(MQB_NACK) | MQB_BIT(MQB_REJECT);
    }

    sdk::status settle(sdk::settle_call& call);

private:
    std::unique_ptr<payload::source_batch> open(void* batch, const mqb_list& messages) override;
    void fill(const sdk::receive_call& call, payload::source_batch& from, payload::part& to, std::vector<payload::left_out>& out) override;
    bool open_next(packed_batch& from, const mqb_message& whole, std::vector<payload::left_out>& out) const;
    void add(packed_batch& from, const mqb_message& whole, payload::part& to);

    const form format_;
    const std::uint64_t most_;
    sdk::metadata_block metadata_;  // used again and again
};

}  // namespace mqb::packing
