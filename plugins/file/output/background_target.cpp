#include "background_target.hpp"

#include <mqb/sdk/route_settings.hpp>
#include <mqb/sdk/thread.hpp>

#include <sched.h>

#include <algorithm>
#include <chrono>
#include <utility>

#include "own_send.hpp"

namespace mqb::file {
namespace {

bool is_large(const sdk::send_call& call) noexcept {
    constexpr std::size_t large_bytes = 32 << 10, cost_of_message = 64;
    std::size_t bytes = 0;
    for (const sdk::message_view message : call)
        if ((bytes += message.payload().size() + cost_of_message) >= large_bytes) return true;
    return false;
}

bool is_complete(const sdk::send_call& call) noexcept {
    for (std::uint32_t i = 0; i < call.size(); ++i)
        if (call.outcome(i).result != MQB_DONE && call.outcome(i).result != MQB_REFUSED) return false;
    return true;
}

sdk::status return_unsent(const sdk::send_call& call) {
    return call.fail(sdk::status::retry, "not sent because an earlier message must be retried first");
}

// From this number of files for a send, each write holds so few messages that it pays to wait for further sends.
constexpr std::size_t many_files = 64;

bool has_several_cpus() noexcept {
    cpu_set_t allowed;
    return ::sched_getaffinity(0, sizeof allowed, &allowed) != 0 || CPU_COUNT(&allowed) > 1;  // it fails with more CPUs than the set holds
}

}  // namespace

background_target::background_target(const sdk::context& made, config chosen)
    : target(made, std::move(chosen)), can_overlap_(has_several_cpus()), send_window_(sdk::send_window_of(made)) {}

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
    if (!is_writing_ && queue_.empty() && !needs_commit(call) && !(can_overlap_ && is_large(call)) && !has_many_files()) {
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

bool background_target::has_many_files() const noexcept { return files_of_last_send() > many_files; }

void background_target::write_queued() {
    std::unique_lock lock(mutex_);
    for (;;) {
        changed_.wait(lock, [this] { return is_stopping_ || !queue_.empty(); });
        if (queue_.empty()) return;
        std::vector<queued_send> round = take_round(lock);
        is_writing_ = true;
        lock.unlock();
        has_failed_round_ = !run_round(round);
        lock.lock();
        is_writing_ = false;
        // Every send that started before the completion is queued by now. A retry that has joined them is only returned once more.
        if (has_failed_round_)
            for (queued_send& later : queue_) later.follows_failure = true;
    }
}

// Sends that share neither a commit nor their writes are taken one by one, so that the route can replace each at once.
std::vector<background_target::queued_send> background_target::take_round(std::unique_lock<std::mutex>& lock) {
    constexpr std::chrono::milliseconds max_wait{2};
    if (has_many_files())
        changed_.wait_for(lock, max_wait, [this] { return queue_.size() >= send_window_ || queue_.back().call->flushes(); });
    if (has_many_files() || needs_commit(*queue_.front().call)) return std::exchange(queue_, {});
    std::vector<queued_send> round;
    round.push_back(std::move(queue_.front()));
    queue_.erase(queue_.begin());
    return round;
}

// After a failure, sends are not merged, so that those before a failing message get through.
bool background_target::run_round(std::span<queued_send> round) {
    const auto is_due = [](const queued_send& one) { return !one.is_cancelled && !one.follows_failure; };
    if (round.size() > 1 && files_of_last_send() != 0 && !has_failed_round_ && std::ranges::all_of(round, is_due))
        write_merged(round);
    else
        write_each(round);
    if (std::ranges::any_of(round, [this](queued_send& one) { return needs_commit(*one.call); }))
        if (const auto failed = commit()) fail_round(round, *failed);
    const bool is_all_complete = std::ranges::all_of(round, [](queued_send& one) { return is_complete(*one.call); });
    for (queued_send& one : round) one.call.complete(one.answer);
    return is_all_complete;
}

void background_target::write_each(std::span<queued_send> round) {
    bool has_failed = false;
    for (queued_send& one : round) {
        if ((one.follows_failure || has_failed) && !one.call->flushes())
            one.answer = return_unsent(*one.call);
        else if (!one.is_cancelled)
            one.answer = try_send(*one.call);
        has_failed = has_failed || !is_complete(*one.call);
    }
}

// Each file of a template then gets one write for the whole round.
void background_target::write_merged(std::span<queued_send> round) {
    std::vector<mqb_message> messages;
    std::vector<std::uint32_t> starts;
    for (queued_send& one : round) {
        starts.push_back(static_cast<std::uint32_t>(messages.size()));
        for (std::uint32_t i = 0; i < one.call->size(); ++i) mqb_message_copy(&one.call->raw().messages, i, &messages.emplace_back());
    }
    std::vector<mqb_outcome> outcomes(messages.size());
    std::vector<std::pair<std::uint32_t, std::string>> texts;
    own_send merged(messages, outcomes, texts);
    sdk::send_call call(merged, *this);
    const sdk::status answer = try_send(call);

    for (const auto& [index, text] : texts) {
        const auto owner = static_cast<std::size_t>(std::ranges::upper_bound(starts, index) - starts.begin() - 1);
        round[owner].call->explain(index - starts[owner], text);
    }
    bool has_failed = false;
    for (std::size_t n = 0; n < round.size(); ++n) {
        const sdk::send_call& own = *round[n].call;
        for (std::uint32_t i = 0; i < own.size(); ++i) own.outcome(i) = outcomes[starts[n] + i];
        if (is_complete(own))
            round[n].answer = sdk::status::done;
        else if (answer != sdk::status::done)
            round[n].answer = own.fail(answer, merged.why);
        else
            round[n].answer = has_failed ? return_unsent(own) : answer;
        has_failed = has_failed || !is_complete(own);
    }
}

sdk::status background_target::try_send(sdk::send_call& call) noexcept {
    try {
        return target::send(call);
    } catch (const sdk::failure& thrown) { return call.fail(thrown.answer, thrown.what()); } catch (const std::exception& thrown) {
        return call.fail(sdk::status::disconnected, thrown.what());
    }
}

// The messages are written again, into files that are opened again. Those of a sync at the end are acknowledged, so the run has failed.
void background_target::fail_round(std::span<queued_send> round, const shared_sync::failure& failed) {
    bool is_first = true;
    for (queued_send& one : round) {
        const sdk::send_call& call = *one.call;
        if (call.flushes() && needs_commit(call)) {
            one.answer = call.fail(sdk::status::bad_config, failed.text + "; the written data may not be on the disk");
            continue;
        }
        if (!needs_commit(call)) continue;
        for (std::uint32_t i = 0; i < call.size(); ++i) call.unsent(i);
        if (std::exchange(is_first, false) && !failed.is_rolled_back) call.uncertain(0, failed.text + "; the batch may be in the file");
        one.answer = call.fail(sdk::status::disconnected, failed.text);
    }
}

}  // namespace mqb::file
