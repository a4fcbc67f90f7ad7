// The output endpoint for plugin formats. It runs a destination on a thread and holds each send until its messages are stored.
#pragma once

#include <condition_variable>
#include <deque>
#include <thread>
#include <variant>

#include <mqb/sdk/promises.hpp>
#include <mqb/sdk/publisher.hpp>

#include "destination.hpp"

namespace mqb::file::whole {

// A call is queued, then running, and a send is then held. Held sends complete in order. A failure or a cancellation completes all
// of them, and returns the sends that are queued at that moment as unsent.
class output : public sdk::publisher {
public:
    output(const sdk::context& context, config settings);
    output(const output&) = delete;
    output& operator=(const output&) = delete;
    ~output();
    static sdk::promises promise(const config& settings);

    sdk::status connect(sdk::connect_call& call) { return enqueue(call); }
    sdk::status send(sdk::send_call& call) { return enqueue(call); }
    sdk::status control(sdk::control_call& call);
    void cancel(std::uint64_t operation);

private:
    using send_operation = sdk::operation<sdk::send_call>;

    struct queued_call {
        std::uint64_t id = 0;
        std::variant<send_operation, sdk::operation<sdk::connect_call>, sdk::operation<sdk::control_call>> operation;
        bool is_cancelled = false;
        bool follows_failure = false;
    };
    struct held_send {
        send_operation call;
        std::uint64_t bytes = 0;
        std::uint32_t finished_count = 0;  // of leading messages that are known to have an outcome
    };

    template <class Call>
    sdk::status enqueue(Call& call) {
        if (!thread_.joinable()) start();
        {
            const std::lock_guard lock(mutex_);
            queued_call& entry = queue_.emplace_back();
            entry.id = call.id();
            entry.operation = call.later();
        }
        changed_.notify_one();
        return sdk::status::pending;
    }
    void start();
    void run();
    void run_call(queued_call& entry);
    void run_send(send_operation call);
    std::optional<sdk::failure> attempt(const std::function<void()>& work);
    void complete_stored();
    void fail_held(const sdk::failure& error);
    void block_queued();
    template <class Call>
    void complete(sdk::operation<Call>& call, const std::optional<sdk::failure>& error);

    output_context context_;
    std::unique_ptr<destination> destination_;
    const std::uint64_t max_held_bytes_;
    const std::size_t max_held_sends_;
    const bool has_concurrent_sends_;

    // On the thread.
    std::deque<held_send> held_;
    std::uint64_t held_bytes_ = 0;

    std::mutex mutex_;
    std::condition_variable changed_;
    std::deque<queued_call> queue_;
    std::set<std::uint64_t> active_ids_;  // running or held
    bool is_stopping_ = false;
    std::thread thread_;
};

}  // namespace mqb::file::whole
