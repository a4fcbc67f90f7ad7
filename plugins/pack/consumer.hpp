// Consumer: gives the messages of packed payloads, one by one.
#pragma once

#include "config.hpp"
#include "packed_batch.hpp"

namespace mqb::packing {

// What a receive has no room for is given to the next one.
class consumer final : public payload::expanding_consumer {
public:
    consumer(const sdk::context& made, const unpack_config& with);
    static void promise(const unpack_config&, sdk::promises& inner) noexcept { drop_replies(inner); }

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
