// Serialized messages that wait for the route. They are decoded straight into its batches.
#pragma once

#include "bridge/mapping.hpp"

#include <mqb/sdk/batch_pool.hpp>

#include <deque>
#include <functional>

namespace mqb::grpc::bridge {

// A Receipt is what the input needs to settle a message. The input bounds the queue. Threads: that of the input's loop.
template <class Receipt>
class receive_queue {
public:
    using pool = sdk::batch_pool<std::vector<Receipt>>;
    using receipt_handler = std::function<void(const Receipt&, sdk::message_view)>;

    // `on_given` is called for each message that the route receives.
    explicit receive_queue(sdk::host_ref host, receipt_handler on_given = {}) : reader_(host), on_given_(std::move(on_given)) {}

    std::size_t size() const noexcept { return entries_.size(); }
    std::size_t bytes() const noexcept { return bytes_; }

    // `message` must be well-formed. True if the caller should post flush(); what is pushed until then joins the batch.
    bool push(std::string_view message, Receipt receipt) {
        bytes_ += cost_of(entries_.emplace_back(entry{std::string(message), std::move(receipt)}));
        quiet_ticks_ = 0;
        return waiting_ && entries_.size() == 1;
    }

    void receive(sdk::operation<sdk::receive_call> request) {
        waiting_ = std::move(request);
        quiet_ticks_ = 0;
        flush();
    }

    void flush() {
        if (!waiting_) return;
        if (!entries_.empty()) return waiting_.complete(fill(*waiting_));
        if (ends_drain_ && waiting_->drains()) return waiting_.complete(sdk::status::end);
        if (failure_) waiting_.complete(sdk::status::disconnected, failure_.value());
    }

    // While a failure is set, it ends each receive that finds the queue empty. With `ends_drain`, a drain gets END instead.
    void set_failure(std::optional<std::string> reason, bool ends_drain = false) {
        ends_drain_ = ends_drain;
        failure_ = std::move(reason);
        flush();
    }

    void cancel(std::uint64_t operation) {
        if (waiting_ && waiting_.id() == operation) waiting_.complete(sdk::status::cancelled);
    }

    // A drain ends after about a second without a call of push() or defer_end().
    void tick() {
        if (waiting_ && waiting_->drains() && ++quiet_ticks_ > 10) waiting_.complete(sdk::status::end);
    }
    void defer_end() noexcept { quiet_ticks_ = 0; }

    template <class Predicate>
    void remove_if(Predicate is_removed) {
        std::erase_if(entries_, [&](const entry& queued) {
            if (!is_removed(queued.receipt)) return false;
            bytes_ -= cost_of(queued);
            return true;
        });
    }

private:
    struct entry {
        std::string message;
        Receipt receipt;
    };

    static std::size_t cost_of(const entry& queued) noexcept {
        constexpr std::size_t overhead = 512;
        return queued.message.size() + overhead;
    }

    sdk::status fill(sdk::receive_call& request) {
        auto batch = batches_.open();
        const auto& content = *batch;
        while (!entries_.empty() && batch->takes(request, entries_.front().message.size())) {
            reader_.add(*batch, entries_.front().message);
            batch->extra.push_back(std::move(entries_.front().receipt));
            bytes_ -= cost_of(entries_.front());
            entries_.pop_front();
        }
        const sdk::status status = batch.give(request);
        if (!on_given_) return status;
        for (const sdk::message_view message : sdk::message_list(request.raw().messages))
            on_given_(content.extra[message.index()], message);
        return status;
    }

    message_reader reader_;
    const receipt_handler on_given_;
    pool batches_;
    std::deque<entry> entries_;
    std::size_t bytes_ = 0, quiet_ticks_ = 0;
    sdk::operation<sdk::receive_call> waiting_;
    std::optional<std::string> failure_;
    bool ends_drain_ = false;
};

}  // namespace mqb::grpc::bridge
