// Packed batch: a batch of packed messages, how far each is read, and what became of the messages in it.
#pragma once

#include "reader.hpp"

#include "payload/part.hpp"

#include <mqb/sdk/receive_call.hpp>

#include <string>
#include <vector>

namespace mqb::packing {

// What the messages of one packed message have come to so far.
struct tally {
    std::uint64_t count = 0;  // of them
    std::uint64_t left = 0;   // without a settlement
    std::int32_t disposition = MQB_ACK;
    std::uint64_t delay_ns = 0;
    std::string reason;

    // A final entry for one of them.
    void add(const sdk::settle_entry& entry) noexcept;
};

struct packed_batch final : payload::source_batch {
    packed_batch(void* of, const mqb_list& all) : source_batch(of, all), tallies(all.count) {}
    void mark() noexcept override {
        source_batch::mark();
        marked_ = at;
    }
    void go_back() noexcept override {
        source_batch::go_back();
        at = marked_;
    }

    // In the message `next`.
    struct place {
        reader members;
        std::uint64_t given = 0;
    };
    place at;
    std::vector<tally> tallies;  // for each message

private:
    place marked_;
};

// The id of a message that was packed without one: the same each time, for one packed message.
sdk::message_id member_id(const std::uint8_t* whole, std::uint64_t number) noexcept;

}  // namespace mqb::packing
