// The two ways in which the host runs the file input.
#pragma once

#include <condition_variable>

#include <mqb/sdk/blocking_consumer_edge.hpp>

#include "file_input.hpp"
#include "idle_wait.hpp"

namespace mqb::file {

// For streamed files. Everything answers at once, except a receive that idle_wait holds. The host polls for more.
class consumer : public sdk::consumer {
public:
    consumer(const sdk::context& context, config settings) : sdk::consumer(context), input_(context, std::move(settings)) {}
    static sdk::promises promise(const config& settings) { return file_input::promise(settings).needs_polling(); }

    void connect() { input_.connect(); }
    sdk::status receive(sdk::receive_call& call) {
        const std::optional<sdk::status> answer = input_.receive(call);
        const input_file* const file = answer || call.drains() ? nullptr : input_.only_source();
        if (file != nullptr) return idle_.answer(call, *file, input_.settings().path);
        idle_.note_activity();
        return answer ? *answer : call.nothing_now();
    }
    void settle(sdk::settle_call& call) { input_.settle(call); }
    void cancel(std::uint64_t operation) { idle_.cancel(operation); }
    void free_batch(void* batch) { input_.free_batch(batch); }
    sdk::status control(sdk::control_call& call) { return input_.control(call); }

private:
    file_input input_;
    idle_wait idle_;
};

// For complete files. It has a thread, because a format plugin and the report of an outcome may block.
class threaded_consumer : public sdk::blocking_consumer {
public:
    threaded_consumer(const sdk::context& context, config settings)
        : sdk::blocking_consumer(context), input_(context, std::move(settings), [this] { return should_stop(); }) {
        if (input_.settings().removes_files()) set_idle_period(std::chrono::seconds(1));
    }
    static sdk::promises promise(const config& settings) { return file_input::promise(settings); }

    void connect() { input_.connect(); }
    sdk::status receive(sdk::receive_call& call, std::chrono::milliseconds /*slice*/) {
        if (const std::optional<sdk::status> answer = input_.receive(call)) return *answer;
        std::unique_lock lock(mutex_);
        woken_.wait_for(lock, std::chrono::nanoseconds(input_.idle_time()), [this] { return is_woken_; });
        is_woken_ = false;
        return sdk::status::pending;
    }
    void settle(sdk::settle_call& call) { input_.settle(call); }
    void free_batch(void* batch) { input_.free_batch(batch); }
    sdk::status control(sdk::control_call& call) { return input_.control(call); }
    void idle(std::uint32_t /*unsettled*/) { input_.report_late_writes(); }
    void disconnect() { input_.disconnect(); }
    void wake() noexcept {
        const std::lock_guard lock(mutex_);
        is_woken_ = true;
        woken_.notify_one();
    }

private:
    file_input input_;
    std::mutex mutex_;
    std::condition_variable woken_;
    bool is_woken_ = false;
};

}  // namespace mqb::file
