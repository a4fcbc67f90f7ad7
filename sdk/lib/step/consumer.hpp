// Runs a step on an input. A message is acknowledged when its results are settled and its changes to the store are saved.
#pragma once

#include "payload/expanding_consumer.hpp"
#include "payload/step_failure.hpp"
#include "stateful/input_middleware.hpp"
#include "step/runner.hpp"

#include <memory>
#include <span>
#include <vector>

namespace mqb::step {

class consumer : public stateful::input_middleware {
public:
    consumer(const sdk::context& context, setup step);

    // It completes at once, and holds the acknowledgements that wait for the store.
    void settle(sdk::settle_call& call);
    void free_batch(void* batch);
    void lanes_ending(std::span<const std::uint64_t> lanes, std::uint64_t deadline_ns);

private:
    // The results of one run. It keeps its inner batch alive.
    struct group {
        std::shared_ptr<void> inner_batch;
        std::vector<result> results;
        std::vector<payload::tally> tallies;  // by result
        std::vector<mqb_message> messages;
        std::vector<std::size_t> owners;  // by message: its result
        std::size_t given = 0;            // of the messages
    };
    // The messages of one receive.
    struct slice {
        std::shared_ptr<group> source;
        std::size_t first = 0;
        std::vector<bool> is_settled;
    };
    struct held_acknowledgement {
        std::shared_ptr<void> inner_batch;
        std::uint32_t index = 0;
        std::string reason;
        std::shared_ptr<transaction> effect;
    };

    sdk::status advance(const sdk::receive_call& call) override;
    void on_batch(void* batch, const mqb_list& messages) override;

    [[nodiscard]] sdk::status process(const sdk::receive_call& call);
    void begin_group(std::vector<result> results);
    void prepare_retry(std::vector<result>& results);
    [[nodiscard]] sdk::status give(const sdk::receive_call& call);
    void count_settlement(group& source, std::size_t owner, const sdk::settle_entry& entry, std::vector<mqb_entry>& entries);
    static void undo(const group& source, std::size_t message);
    void save();
    void release_acknowledgements();

    runner runner_;
    payload::retry_policy retries_;
    std::shared_ptr<void> batch_;  // the inner batch that has unprocessed messages
    mqb_list messages_{};
    std::uint32_t next_ = 0;
    std::shared_ptr<group> group_;  // it has messages that are not given
    std::string retry_error_;       // of a message that waits in front; it fails a receive, so that the host backs off
    bool has_warned_of_retry_ = false;
    bool is_saving_ = false;
    bool is_save_cancelled_ = false;
    std::vector<held_acknowledgement> held_;
};

}  // namespace mqb::step
