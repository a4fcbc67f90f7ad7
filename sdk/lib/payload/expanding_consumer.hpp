// The base of an input middleware that makes several messages of each inner message.
#pragma once

#include "payload/part_consumer.hpp"

#include <mqb/sdk/promises.hpp>

namespace mqb::payload {

// What the messages of one inner message have come to so far.
struct tally {
    std::uint64_t count = 0;  // of them
    std::uint64_t left = 0;   // without a settlement
    std::int32_t disposition = MQB_ACK;
    std::uint64_t delay_ns = 0;
    std::string reason;

    // A final entry for one of them.
    void add(const sdk::settle_entry& entry) noexcept;
};

struct expanding_batch : source_batch {
    expanding_batch(void* of, const mqb_list& all) : source_batch(of, all), tallies(all.count) {}
    std::vector<tally> tallies;  // for each inner message
};

// An inner message is settled when all of its members are: with NACK if one of them was, else with REJECT if one was, else with ACK.
// open() must return an expanding_batch, and fill() must set the counts of a message's tally before it adds the first member.
class expanding_consumer : public part_consumer {
public:
    using part_consumer::part_consumer;
    sdk::status settle(sdk::settle_call& call);

    // One reply cannot answer for several members.
    static void drop_replies(sdk::promises& inner) noexcept {
        inner.dispositions &= MQB_BIT(MQB_ACK) | MQB_BIT(MQB_NACK) | MQB_BIT(MQB_REJECT);
    }
};

// The id of a member that has none of its own. It is the same each time that the inner message is delivered.
sdk::message_id member_id(const std::uint8_t* whole, std::uint64_t number) noexcept;

}  // namespace mqb::payload
