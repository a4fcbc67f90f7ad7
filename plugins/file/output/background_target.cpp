#include "background_target.hpp"

#include <mqb/sdk/thread.hpp>

#include <sched.h>

#include <utility>

namespace mqb::file {
namespace {

bool is_large(const sdk::send_call& call) noexcept {
    constexpr std::size_t large_bytes = 32 << 10, cost_of_message = 64;
    std::size_t bytes = 0;
    for (const sdk::message_view message : call)
        if ((bytes += message.payload().size() + cost_of_message) >= large_bytes) return true;
    return false;
}

bool has_several_cpus() noexcept {
    cpu_set_t allowed;
    return ::sched_getaffinity(0, sizeof allowed, &allowed) != 0 || CPU_COUNT(&allowed) > 1;  // it fails with more CPUs than the set holds
}

}  // namespace

background_target::background_target(const sdk::context& made, config chosen)
    : target(made, chosen), can_overlap_(promise(chosen).has(MQB_ORDERED_RETRY) && has_several_cpus()) {}

background_target::~background_target() {
    if (!writer_.joinable()) return;
    {
        const std::lock_guard lock(mutex_);
        is_stopping_ = true;
    }
    changed_.notify_one();
    writer_.join();
}

sdk::status background_target::send(sdk::send_call& call) {
    std::unique_lock lock(mutex_);
    if (!is_writing_ && queue_.empty() && !(can_overlap_ && is_large(call))) {
        lock.unlock();
        return target::send(call);
    }
    if (!writer_.joinable()) writer_ = sdk::start_thread([this] { write_queued(); });
    queue_.emplace_back().call = call.later();
    lock.unlock();
    changed_.notify_one();
    return sdk::status::pending;
}

void background_target::cancel(std::uint64_t operation) {
    const std::lock_guard lock(mutex_);
    for (queued_send& one : queue_) one.is_cancelled |= one.call.id() == operation;
}

void background_target::write_queued() {
    std::unique_lock lock(mutex_);
    for (;;) {
        changed_.wait(lock, [this] { return is_stopping_ || !queue_.empty(); });
        if (queue_.empty()) return;
        queued_send one = std::move(queue_.front());
        queue_.pop_front();
        is_writing_ = true;
        lock.unlock();
        const bool is_complete = write(one);
        lock.lock();
        is_writing_ = false;
        // Every send that started before the completion is queued by now. A retry that has joined them is only returned once more.
        if (!is_complete)
            for (queued_send& later : queue_) later.follows_failure = true;
    }
}

bool background_target::write(queued_send& one) noexcept {
    sdk::send_call& call = *one.call;
    sdk::status answer = sdk::status::cancelled;
    try {
        if (one.follows_failure && !call.flushes())
            answer = call.fail(sdk::status::retry, "not sent because an earlier message must be retried first");
        else if (!one.is_cancelled)
            answer = target::send(call);
    } catch (const sdk::failure& thrown) { answer = call.fail(thrown.answer, thrown.what()); } catch (const std::exception& thrown) {
        answer = call.fail(sdk::status::disconnected, thrown.what());
    }
    bool is_complete = true;
    for (std::uint32_t i = 0; i < call.size(); ++i)
        is_complete &= call.outcome(i).result == MQB_DONE || call.outcome(i).result == MQB_REFUSED;
    one.call.complete(answer);
    return is_complete;
}

}  // namespace mqb::file
