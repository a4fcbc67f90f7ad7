// The window middleware: reads events, stores their effect, and delivers the results of closed windows.
#pragma once

#include "absent_fields.hpp"
#include "chain_link.hpp"
#include "event_reader.hpp"
#include "journal.hpp"
#include "watermark.hpp"

#include "stateful/input_middleware.hpp"
#include "stateful/source_gate.hpp"

#include <mqb/sdk/batch_pool.hpp>

namespace mqb::windowing {

// Invariants:
// - An event is acknowledged only after its effect is stored. At most one inner batch waits for that, so no prefetch is too small.
// - A result is delivered only after the closing of its window is stored, and is removed only after it is acknowledged.
// - No read starts while a result is unsent, which bounds the closed windows.
// - The end of the input is reported only when every result is settled, because the host reads nothing afterwards.
// Times are in milliseconds. Threads: as a middleware.
class consumer final : public stateful::input_middleware {
public:
    consumer(const sdk::context& context, config settings);
    ~consumer() override;

    static void promise(const config& settings, sdk::promises& inner);

    // Loads the stored windows, so that a reload with unsuitable options is rolled back.
    sdk::status connect(sdk::connect_call& call);
    void cancel(std::uint64_t operation);
    sdk::status settle(sdk::settle_call& call);
    void free_batch(void* batch);
    void lanes_ending(std::span<const std::uint64_t> lanes, std::uint64_t deadline_ns);

private:
    using result_pool = sdk::batch_pool<std::vector<const window_table::entry*>>;  // null: that result is settled

    sdk::status advance(const sdk::receive_call& call) override;
    void on_batch(void* batch, const mqb_list& messages) override;

    std::int64_t now() const;
    std::int64_t wall() const;
    void wake_at_ms(std::int64_t time);
    sdk::status load(const sdk::connect_call& call);
    void on_store_progress();
    sdk::status save();
    void save_in_background();
    void release_batch();

    stateful::settlement count_event(sdk::message_view message, std::int64_t wall_ms, std::int64_t steady_ms);
    stateful::settlement refuse(std::uint32_t index, policy action, std::string_view reason, bool& has_warned);
    bool is_partition_wait_over();
    void close_complete_windows();
    std::optional<std::int64_t> idle_deadline() const;
    void close_idle_windows();
    void watch_clock();
    void close_at_end(const sdk::receive_call& call);

    sdk::status deliver(const sdk::receive_call& call);
    void settle_result(const window_table::entry& result, const sdk::settle_entry& entry);

    const config config_;
    const layout layout_;
    const std::string route_;
    const bool route_drains_;
    const chain_link chain_;
    event_reader reader_;
    window_table table_;
    watermark watermark_;
    absent_fields absent_fields_;
    stateful::source_gate idle_gate_{inner(), layout_.idle_timeout, chain_.input_delay().value_or(0)};
    stateful::source_gate partition_gate_{inner(), layout_.partition_timeout, 0};
    std::optional<journal> journal_;  // empty with in_memory
    result_pool results_;
    sdk::operation<sdk::connect_call> connect_;
    bool is_connect_cancelled_ = false;

    void* held_batch_ = nullptr;
    std::vector<stateful::settlement> held_settlements_;
    std::optional<std::int64_t> silent_since_;
    std::int64_t read_started_at_ = 0;
    std::int64_t clock_due_at_ = INT64_MAX;     // when watch_clock() expects to run again during this read
    std::int64_t idle_origin_ = INT64_MAX;      // stands in for the latest event time until the watermark has one
    std::int64_t closed_while_idle_ = no_time;  // the end of the last window that the clock closed
    bool has_input_ended_ = false;

    std::size_t results_in_flight_ = 0;
    std::string rejection_;  // fails the route, once the other results are recorded as delivered
    std::int64_t retry_at_ = 0;
    std::int64_t retry_delay_ = 0;
    bool has_warned_of_late_ = false;
    bool has_warned_of_error_ = false;
    bool has_warned_of_rejection_ = false;
};

}  // namespace mqb::windowing
