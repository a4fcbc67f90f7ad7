// consumer: the base of a consumer of a broker. Keeps a receipt for each message, and sees to it that none of a connection that is gone
// reaches the next one (case C027).
#pragma once

#include <mqb/sdk/broker/endpoint.hpp>
#include <mqb/sdk/broker/headers.hpp>
#include <mqb/sdk/trimmed_batch_pool.hpp>

namespace mqb::sdk::broker {

// Receipt: what the protocol needs to settle a message: a delivery tag, an offset. Threads and errors: as of endpoint.
template <class Receipt>
class consumer : public endpoint<sdk::consumer> {
public:
    using endpoint::endpoint;

    status receive(receive_call& call) {
        std::optional<status> result;
        try_inline(inline_call::receive, [&] { result = receive_inline(call); });
        if (result) return *result;
        return hand_over(call, [this](operation<receive_call>& taken) {
            if (why_closed()) return taken.complete(*why_closed());
            receiving_ = std::move(taken);
        });
    }
    status settle(settle_call& call) {
        bool is_settled = false;
        try_inline(inline_call::settle, [&] {
            if (!may_settle_inline(call.batch()) || has_replies(call)) return;
            settle_now(call);
            is_settled = true;
        });
        if (is_settled) return status::done;
        return hand_over(call, [this](operation<settle_call>& taken) {
            if (is_current(taken->batch())) guarded([&] { settle_now(*taken); });
            if (!is_current(taken->batch())) taken->all_gone();
            why_closed() ? taken.complete(*why_closed()) : taken.complete(status::done);
        });
    }
    void free_batch(void* raw) {
        bool is_released = false;
        try_inline(inline_call::settle, [&] {
            if (!may_settle_inline(raw)) return;
            give_back_all(batches_.of(raw)->extra);
            batches_.recycle(raw);
            is_released = true;
        });
        if (is_released) return;
        post([this, raw] {
            if (is_current(raw)) guarded([&] { give_back_all(batches_.of(raw)->extra); });
            batches_.recycle(raw);
        });
    }
    status control(control_call& call) {
        if (call.name() != "lag" && call.name() != "input.stopping") return endpoint::control(call);
        return hand_over(call, [this](operation<control_call>& taken) {
            std::optional<std::uint64_t> messages;
            if (!why_closed()) guarded([&] { taken->name() == "lag" ? void(messages = lag()) : unsubscribe(); });
            if (why_closed()) return taken.complete(*why_closed());
            if (messages) taken->answer(join("{\"messages\":", *messages, '}'));
            taken.complete(messages || taken->name() != "lag" ? status::done : status::unsupported);
        });
    }

protected:
    // Adds what is there, as far as to.takes(call, size), and a receipt for each. Does not wait.
    virtual void take(batch& to, std::vector<Receipt>& receipts, const receive_call& call) = 0;
    // In a drain, after a take that found nothing: whether the broker has no more.
    virtual bool is_drained() = 0;
    // With the promise finite: every receive is as in a drain.
    virtual bool is_finite() const noexcept { return false; }
    // A final entry. False: the message is no longer ours.
    virtual bool record(const Receipt& of, const settle_entry& entry) = 0;
    // Before record. Throws rejected for a reply that cannot be sent: it is told and counted, and its question is settled all the same.
    virtual void reply(const Receipt& of, message_view question, message_view answer) = 0;
    // It was freed unsettled.
    virtual void give_back(const Receipt& of) = 0;
    // Behind the entries of one call: writes what record and give_back have gathered.
    virtual void flush() {}
    // Messages that the broker has and take has not given.
    virtual std::optional<std::uint64_t> lag() { return {}; }
    // With the promise emptied_at_stop: takes nothing new from the broker.
    virtual void unsubscribe() {}

    bool is_asked() const noexcept { return is_receiving_inline_ || static_cast<bool>(receiving_); }
    // For one that is refused after reply() has returned.
    void drop_reply(std::string_view why) {
        host().count("replies_dropped", 1);
        if (why == no_reply_wanted) return;
        if (!std::exchange(has_dropped_, true)) host().warn(join("a reply was dropped: ", why, "; further ones are only counted"));
    }

private:
    struct note {
        std::uint64_t connection = 0;
        std::vector<Receipt> receipts;
        std::vector<bool> is_settled;
        void clear() noexcept { receipts.clear(); }
    };

    bool is_current(void* raw) const noexcept { return batches_.of(raw)->extra.connection == connection_; }

    static bool has_replies(const settle_call& call) noexcept {
        for (const settle_entry entry : call)
            if (entry.reply()) return true;
        return false;
    }
    // A drain may end with this settlement, which only a turn finds out.
    bool may_settle_inline(void* raw) noexcept {
        const bool is_draining = receiving_ && (receiving_->drains() || is_finite());
        return !is_draining && is_current(raw) && batches_.of(raw)->size() <= max_inline_messages;
    }
    std::optional<status> receive_inline(receive_call& call) {
        if (has_backlog_ || call.drains() || is_finite()) return {};
        is_receiving_inline_ = true;
        auto next = take_batch(call);
        is_receiving_inline_ = false;
        if (next->size() != 0) return batches_.give(next, call);
        receiving_ = call.later();
        return status::pending;
    }
    open_batch<note> take_batch(const receive_call& call) {
        auto next = batches_.open();
        take(*next, next->extra.receipts, call);
        next->extra.connection = connection_;
        next->extra.is_settled.assign(next->size(), false);
        has_backlog_ = next->size() > max_inline_messages || !next->takes(call);
        return next;
    }

    bool try_idling() noexcept final {
        if (!receiving_ || receiving_->drains() || is_finite()) return false;
        batches_.trim();
        return true;
    }
    void turn() final {
        serve();
        if (!receiving_) return;
        auto next = take_batch(*receiving_);
        if (next->size() != 0) return receiving_.complete(batches_.give(next, *receiving_));
        if ((receiving_->drains() || is_finite()) && is_drained()) receiving_.complete(status::end);
    }
    void settle_now(const settle_call& call) {
        auto& of = *batches_.of(call);
        for (const settle_entry entry : call) {
            const Receipt& receipt = of.extra.receipts[entry.index()];
            if (entry.reply()) try_reply(receipt, of[entry.index()], *entry.reply());
            if (entry.is_final()) of.extra.is_settled[entry.index()] = true;
            !entry.is_final() || record(receipt, entry) ? entry.ok() : entry.gone();
        }
        flush();
    }
    void try_reply(const Receipt& of, const mqb_message& question, const mqb_message& answer) {
        try {
            reply(of, message_view(&question), message_view(&answer));
        } catch (const failure& thrown) {
            if (thrown.answer != status::rejected) throw;
            drop_reply(thrown.what());
        }
    }
    void give_back_all(const note& of) {
        for (std::size_t i = 0; i < of.receipts.size(); ++i)
            if (!of.is_settled[i]) give_back(of.receipts[i]);
        flush();
    }
    void abandon(std::uint64_t id) final {
        if (receiving_ && receiving_.id() == id) receiving_.complete(status::cancelled);
    }
    void fail_all(const failure& why) noexcept final {
        ++connection_;
        is_receiving_inline_ = false;
        if (receiving_) receiving_.complete(why);
    }

    trimmed_batch_pool<note> batches_;
    operation<receive_call> receiving_;
    std::uint64_t connection_ = 0;
    bool has_dropped_ = false;
    bool has_backlog_ = false;  // the last batch was large or full
    bool is_receiving_inline_ = false;
};

}  // namespace mqb::sdk::broker
