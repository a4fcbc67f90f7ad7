// The cache middleware on an input.
#pragma once

#include "processor.hpp"

#include "stateful/input_middleware.hpp"

namespace mqb::cache {

// An inner batch is passed on in slices, and is freed with the last of them. Threads: as a middleware.
class consumer final : public stateful::input_middleware {
public:
    consumer(const sdk::context& context, const config& settings);

    sdk::status settle(sdk::settle_call& call);
    void free_batch(void* batch);
    void lanes_ending(std::span<const std::uint64_t> lanes, std::uint64_t deadline_ns);

private:
    struct slice {
        std::shared_ptr<void> inner_batch;
        std::vector<item> items;
        std::vector<mqb_message> messages;  // one for each item
    };

    sdk::status advance(const sdk::receive_call& call) override;
    void on_batch(void* batch, const mqb_list& messages) override;
    // Settles the items that end here. Returns false if none is left for the call.
    bool deliver(const sdk::receive_call& call, std::vector<item> items);

    processor processor_;
    std::shared_ptr<void> batch_;  // the inner batch that has unprocessed messages, from next_ on
    mqb_list messages_{};
    std::uint32_t next_ = 0;
};

}  // namespace mqb::cache
