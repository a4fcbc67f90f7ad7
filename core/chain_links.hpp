// chain_links: what the end of a route has to reach inside one chain: the connections of nested endpoints, and whoever pauses.
#pragma once

#include "core/departed_senders.hpp"
#include "core/expired_requests.hpp"
#include "core/stall.hpp"

#include <algorithm>
#include <cstdint>
#include <functional>
#include <memory>
#include <vector>

namespace mqb::core {

class branch_receipts;
struct failure_note;
class output_distance;

// One of them.
class nested_link {
public:
    // No more tries to connect; what waits for a connection is answered with `cancelled`, by mail.
    virtual void stop() = 0;
    [[nodiscard]] virtual bool is_at_rest() const = 0;
    [[nodiscard]] virtual bool is_connected() const = 0;
    [[nodiscard]] virtual std::uint64_t next_try_ns() const = 0;  // as in connection

protected:
    ~nested_link() = default;
};

// Something in a chain that waits, for a time or before it tries again.
class pausing {
public:
    // Nothing is held up any more that could go on at once; what failed still waits before it is tried again.
    virtual void end_paces() {}
    // Behind it: no pause is waited for any more. What waits goes back to the caller with the outcome that it has.
    virtual void end_pauses() {}

protected:
    ~pausing() = default;
};

// A middleware of an input that keeps messages or settlements beyond the call in which it got them.
class holding {
public:
    // It has to be read although the source may give no more.
    [[nodiscard]] virtual bool has_messages() const = 0;
    // Settlements that it has taken and not passed on yet. Each keeps its place in the send window: a crash would repeat its messages.
    [[nodiscard]] virtual std::size_t settling() const = 0;
    // Nothing more is read: it frees what it has not handed on.
    virtual void give_back() = 0;
    // Reading goes on, but with older messages, which what it has read ahead must not overtake.
    virtual void drop_read_ahead() {}
    // At a stop: it has messages that the source would not give again. It is read until it has none.
    [[nodiscard]] virtual bool would_lose() const { return false; }
    // The time of the stop is over: it cancels what it waits for.
    virtual void give_up() = 0;

protected:
    ~holding() = default;
};

// All that live. Belongs to whoever runs the chain, a route or one of its workers, and outlives the chain. Like the links used in
// one coroutine only: a worker has its own. At the end: stop, deliver mail until is_at_rest, close the chain.
class chain_links {
public:
    void add(nested_link& link) {
        all_.push_back(&link);
        if (stopped_) link.stop();
    }
    void remove(nested_link& link) { std::erase(all_, &link); }

    void add(pausing& who) {
        pausing_.push_back(&who);
        if (is_pace_over_) who.end_paces();
        if (hurries_) who.end_pauses();
    }
    void remove(pausing& who) { std::erase(pausing_, &who); }
    // Also of those that come later. What is left of a source that is emptied goes on as fast as it can.
    void end_paces() {
        is_pace_over_ = true;
        for (pausing* who : pausing_) who->end_paces();
    }
    // Also of those that come later. A shutdown does not wait for a pause.
    void end_pauses() {
        end_paces();
        hurries_ = true;
        for (pausing* who : pausing_) who->end_pauses();
    }

    // Innermost first.
    void add(holding& who) { holding_.insert(holding_.begin(), &who); }
    void remove(holding& who) { std::erase(holding_, &who); }
    [[nodiscard]] bool hold_messages() const { return std::ranges::any_of(holding_, &holding::has_messages); }
    [[nodiscard]] bool would_lose() const { return std::ranges::any_of(holding_, &holding::would_lose); }
    // Whether the ledger has messages that it will present again, although its source may be at its end.
    std::function<bool()> more_will_come = [] { return false; };
    // Tells the ledger about the attempts of a message that a step has retried in place, before the step rejects it.
    std::function<void(const message&, const failure_note&)> note_failure = [](const message&, const failure_note&) {};
    // A route lets stages of its input read ahead while it runs. What they have read counts as in flight, so a paused route still takes it.
    enum class reading { on_demand, ahead, paused };
    reading reads = reading::on_demand;
    std::size_t batches_read_ahead = 0;
    bool phase_redelivers = false;  // the input is a sequence, and what it has in flight would come again after a stop
    departed_senders departed;
    expired_requests expired;
    std::shared_ptr<branch_receipts> receipts;  // null until receipts_of is called
    std::shared_ptr<output_distance> distance;  // null if the send window is fixed
    // Reports that a middleware is sending this many messages again.
    std::function<void(std::size_t)> on_retry = [](std::size_t) {};
    // Reports the message for which a middleware or a link keeps a send pending, and the backoff before its next attempt.
    std::function<void(const message&, setback, std::uint64_t)> on_inner_retry = [](const message&, const setback&, std::uint64_t) {};
    [[nodiscard]] std::size_t settling() const {
        std::size_t out = 0;
        for (const holding* who : holding_) out += who->settling();
        return out;
    }
    void give_back() {
        for (holding* who : holding_) who->give_back();
    }
    void drop_read_ahead() {
        for (holding* who : holding_) who->drop_read_ahead();
    }

    // Also those that come later.
    void stop() {
        stopped_ = true;
        for (nested_link* link : all_) link->stop();
        for (holding* who : holding_) who->give_up();
    }
    [[nodiscard]] bool is_at_rest() const { return settling() == 0 && std::ranges::all_of(all_, &nested_link::is_at_rest); }
    [[nodiscard]] bool are_connected() const { return std::ranges::all_of(all_, &nested_link::is_connected); }
    // The first of them.
    [[nodiscard]] std::uint64_t next_try_ns() const {
        std::uint64_t out = 0;
        for (const nested_link* link : all_)
            if (const std::uint64_t at = link->next_try_ns(); at != 0 && (out == 0 || at < out)) out = at;
        return out;
    }

private:
    std::vector<nested_link*> all_;
    std::vector<pausing*> pausing_;
    std::vector<holding*> holding_;  // outermost first
    bool stopped_ = false;
    bool is_pace_over_ = false;
    bool hurries_ = false;
};

// Keeps a component in the list of its chain for as long as it lives. Role: nested_link, pausing or holding. `links` may be null.
// It must be the component's last member, because `add` may call the component at once.
template <class Role>
class chain_member {
public:
    chain_member(chain_links* links, Role& component) : links_(links), component_(component) {
        if (links_ != nullptr) links_->add(component_);
    }
    chain_member(const chain_member&) = delete;
    chain_member& operator=(const chain_member&) = delete;
    ~chain_member() {
        if (links_ != nullptr) links_->remove(component_);
    }

private:
    chain_links* const links_;
    Role& component_;
};

}  // namespace mqb::core
