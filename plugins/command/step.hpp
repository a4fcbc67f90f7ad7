// The step: replaces each message of an input with those that a child makes of it.
#pragma once

#include "errand.hpp"

#include "payload/expanding_consumer.hpp"
#include "stateful/input_middleware.hpp"

#include <mqb/preview.h>
#include <mqb/sdk/batch_pool.hpp>

#include <deque>

namespace mqb::command {

// One inner batch, `current_`, is worked on at a time. Its messages before `next` are settled or given, and `results_` belongs to those
// from `next` on. The child gets more only when all results are given. A failed request fails the receive, and the next one repeats it.
// Before it does, it briefly tries to read a further batch into `upcoming_`, whose messages can show that the program works.
// With `when` or `on_error`, it can only get `previews_` of such messages, and keeps them until it leaves `current_`.
// An inner message is settled when all of its replacements are. Threads: as a middleware.
class step : public stateful::input_middleware {
public:
    step(const sdk::context& context, const config& settings);
    ~step() override { lanes_ending({}, 0); }
    static void promise(const config& settings, sdk::promises& inner);

    void settle(sdk::settle_call& call);
    void free_batch(void* batch);
    // What has not been given goes back to the source, of all lanes.
    void lanes_ending(std::span<const std::uint64_t> lanes, std::uint64_t deadline_ns);

private:
    struct origin {
        std::shared_ptr<payload::expanding_batch> source;
        std::vector<std::uint32_t> indexes;  // of each message in the source
    };
    using pool = sdk::batch_pool<origin>;

    sdk::status advance(const sdk::receive_call& call) override;
    void on_batch(void* batch, const mqb_list& messages) override;
    sdk::status collect(const sdk::receive_call& call);
    void keep_later_results(std::vector<result>& all);
    void start_errand();
    void look_ahead(const sdk::receive_call& call);
    bool give(const sdk::receive_call& call);
    bool add_replacements(const sdk::receive_call& call, pool::batch_type& target);
    void leave_current();
    void free_previews();

    payload::retry_policy retries_;
    const mqb_preview* const preview_table_;  // null unless it is needed
    bool is_input_finite_;                    // it is drained, or has ended
    pool batches_;
    std::shared_ptr<payload::expanding_batch> current_;
    std::deque<std::shared_ptr<payload::expanding_batch>> upcoming_;
    std::vector<void*> previews_;
    std::vector<mqb_message> messages_;  // of current_, and then of upcoming_ or previews_
    bool is_previewing_ = false;         // in the latest inner receive
    bool wants_witness_ = false;
    std::uint64_t look_ahead_deadline_ = 0;
    std::deque<result> results_;
    std::size_t given_ = 0;  // of the first result's records
    bool has_started_ = false;
    std::optional<std::uint64_t> cancel_deadline_;
    errand errand_;
};

}  // namespace mqb::command
