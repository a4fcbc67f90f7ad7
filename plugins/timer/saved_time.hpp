// A timer's checkpoint: the time up to which every tick is settled. It is read and written on a thread of its own.
#pragma once

#include "config.hpp"

#include <mqb/sdk/receive_call.hpp>

#include <deque>

namespace mqb::timer {

// Each function takes over its call and completes it later. Calls complete in the order in which they were started.
class saved_time {
public:
    // Null without `group`, or if there is no place for a checkpoint.
    static std::unique_ptr<saved_time> open(const sdk::context& context, const config& options);

    explicit saved_time(support::checkpoint checkpoint) : checkpoint_(std::move(checkpoint)) {}
    ~saved_time();

    // Sets `result` to the saved time. If there is none, `initial` is saved first.
    sdk::status load(sdk::host_ref host, sdk::connect_call& call, instant initial, std::optional<instant>& result);
    sdk::status save(sdk::settle_call& call, instant time);
    sdk::status control(sdk::control_call& call);

private:
    template <class Call, class Work>
    sdk::status post(Call& call, Work work);
    void run();

    const support::checkpoint checkpoint_;
    sdk::checkpoint_control commands_;
    std::mutex mutex_;  // guards jobs_ and is_stopping_
    std::condition_variable changed_;
    std::deque<std::function<void()>> jobs_;
    bool is_stopping_ = false;
    std::thread thread_;
};

}  // namespace mqb::timer
