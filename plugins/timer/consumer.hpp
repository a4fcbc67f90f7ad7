// Creates a message for each tick of a schedule, on the host's clock.
#pragma once

#include "saved_time.hpp"

#include <mqb/sdk/batch_pool.hpp>
#include <mqb/sdk/consumer.hpp>
#include <mqb/sdk/message_id.hpp>
#include <mqb/sdk/promises.hpp>
#include <mqb/sdk/timer.hpp>

#include <set>

namespace mqb::timer {

// A tick is queued when it is due, then in a batch, and finally settled. A batch that is freed unsettled queues its ticks again.
// Invariants:
// - `unsettled_` holds every tick that is queued or in a batch, and the checkpoint never passes the first of them.
// - The alarm is set exactly while a receive is pending. Cancelling the alarm makes that receive look again.
// Threads: everything is [serial] except cancel().
class consumer : public sdk::consumer {
public:
    consumer(const sdk::context& context, const config& options);
    static sdk::promises promise(const config& options);

    sdk::status connect(sdk::connect_call& call);
    sdk::status receive(sdk::receive_call& call);
    sdk::status settle(sdk::settle_call& call);
    sdk::status control(sdk::control_call& call);
    void free_batch(void* batch);
    void cancel(std::uint64_t operation);

private:
    using tick_number = std::uint64_t;
    using pool = sdk::batch_pool<std::vector<tick_number>>;
    struct unsettled_tick {
        due_tick due;
        instant previous;
    };

    instant wall_time() const;
    sdk::status deliver_or_wait(const sdk::receive_call& call);
    void handle_clock_set_back(instant now);
    void warn_of_backlog(instant now);
    void queue_due_ticks(instant until, std::size_t limit);
    sdk::status deliver(const sdk::receive_call& call);
    void add_message(sdk::batch& batch, const due_tick& tick);
    sdk::status wait(const sdk::receive_call& call, std::chrono::milliseconds duration);
    void on_alarm();
    void wake();
    void warn(const std::string& text);

    const config options_;
    const schedule schedule_;
    const sdk::message_id name_hash_;
    pool batches_;
    std::string body_;

    std::optional<instant> previous_;   // the schedule continues after it; set by the first connect
    std::optional<instant> drain_end_;  // fixed when a drain begins, so that a slow route still ends
    tick_number created_ = 0;
    std::map<tick_number, unsettled_tick> unsettled_;
    std::set<tick_number> queued_;
    std::uint64_t next_warning_ns_ = 0;

    sdk::operation<sdk::receive_call> pending_;
    std::mutex alarm_mutex_;  // guards the next three
    sdk::timer alarm_;
    std::optional<std::uint64_t> waiting_id_;
    std::optional<std::uint64_t> cancelled_id_;

    const std::unique_ptr<saved_time> checkpoint_;
};

}  // namespace mqb::timer
