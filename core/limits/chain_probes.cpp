#include "core/limits/chain_probes.hpp"

#include "core/call_relay.hpp"
#include "core/passing.hpp"
#include "core/send_relays.hpp"

#include <utility>

namespace mqb::core {

namespace {

template <class Side>
class metered_part : public probe<Side> {
public:
    explicit metered_part(Side& inner) : probe<Side>(inner, nullptr) {}
    metered_part(Side& inner, step_cost& next, limit_meter& meter, limit_meter::activity& calls, std::size_t part)
        : probe<Side>(inner, &next), meter_(&meter), calls_(&calls), part_(part), open_(&calls.open[part]) {}

    status connect(call& request) override { return this->target.connect(request); }
    status control(control_call& request) override { return this->target.control(request); }
    status close(call& request) override { return this->target.close(request); }
    void listen(event_sink* sink) override { this->target.listen(sink); }

protected:
    // Returns the calling part, for `leave`.
    std::size_t enter() noexcept {
        if (!meter_) return limit_meter::no_part;
        meter_->tick();
        const std::size_t caller = calls_->running.load(std::memory_order_relaxed);
        calls_->running.store(part_, std::memory_order_relaxed);
        return caller;
    }
    void leave(std::size_t caller) noexcept {
        if (!meter_) return;
        meter_->tick();
        calls_->running.store(caller, std::memory_order_relaxed);
    }
    void count_start() noexcept {
        if (meter_) open_->store(open_->load(std::memory_order_relaxed) + 1, std::memory_order_relaxed);
    }
    void count_end() noexcept {
        if (meter_) open_->store(open_->load(std::memory_order_relaxed) - 1, std::memory_order_relaxed);
    }
    [[nodiscard]] bool is_source() const noexcept { return meter_ && part_ == 0; }

    limit_meter* const meter_ = nullptr;  // null in a nested chain, whose time counts for the part that contains it
    limit_meter::activity* const calls_ = nullptr;
    const std::size_t part_ = limit_meter::no_part;

private:
    std::atomic<std::uint32_t>* const open_ = nullptr;
};

class metered_consumer final : public metered_part<consumer> {
public:
    using metered_part::metered_part;

    status receive(receive_call& request) override {
        relay_.upper = &request;
        prepare_relay(relay_, request);
        const std::size_t caller = enter();
        count_start();
        const status result = target.receive(relay_);
        leave(caller);
        if (result != status::pending)
            finish(result);
        else if (is_source())
            meter_->on_source_wait();
        return result;
    }
    status settle(settle_call& request) override {
        const std::size_t caller = enter();
        if (meter_) calls_->last_settled = part_;
        boundary.begin_settle(request);
        const status result = target.settle(request);
        boundary.end_settle();
        leave(caller);
        if (meter_ && part_ != 0 && calls_->last_settled == part_) meter_->on_settlement_held(part_);
        return result;
    }
    void cancel(call& request) override { target.cancel(&request == relay_.upper ? relay_ : request); }
    void free_batch(void* batch) override {
        boundary.on_freed(batch);
        target.free_batch(batch);
    }
    void lanes_done(std::uint64_t token) override { target.lanes_done(token); }
    void lanes_ending(std::span<const std::uint64_t> lanes, std::uint64_t deadline_ns) override { target.lanes_ending(lanes, deadline_ns); }

private:
    struct relayed_receive : receive_call {
        explicit relayed_receive(metered_consumer& owner) : self(owner) {
            done = [](call& ended, status result) noexcept { static_cast<relayed_receive&>(ended).self.complete(result); };
        }
        metered_consumer& self;
        receive_call* upper = nullptr;
    };

    void complete(status result) {
        if (meter_) meter_->tick();
        if (is_source() && relay_.batch) meter_->on_source_delivery();
        receive_call& upper = finish(result);
        upper.done(upper, result);
    }
    receive_call& finish(status result) {
        count_end();
        if (result == status::ok && relay_.batch) {
            if (is_source()) meter_->on_source_batch();
            boundary.on_received(relay_);
        }
        receive_call& upper = *std::exchange(relay_.upper, nullptr);
        upper.messages = relay_.messages;
        upper.batch = relay_.batch;
        if (!relay_.texts.empty()) std::swap(upper.texts, relay_.texts);
        return upper;
    }

    relayed_receive relay_{*this};
};

class metered_publisher final : public metered_part<publisher> {
public:
    using metered_part::metered_part;

    status send(send_call& request) override {
        if (request.messages.empty()) return target.send(request);
        send_relay& relay = relays_.take(*this, request);
        if (!request.texts.empty()) relay.texts = request.texts;
        const std::size_t caller = enter();
        count_start();
        if (meter_) meter_->on_send(part_);
        relay.start_mark = boundary.on_messages(request.messages);
        const status result = target.send(relay);
        leave(caller);
        if (result != status::pending) finish(relay);
        return result;
    }
    void cancel(call& request) override { target.cancel(relays_.inner_call(request)); }
    void on_completion(send_relay& relay) {
        if (meter_) meter_->tick();
        finish(relay);
    }

private:
    void finish(send_relay& relay) {
        count_end();
        boundary.on_sent(relay, relay.start_mark);
        if (!relay.texts.empty()) std::swap(relay.upper->texts, relay.texts);
        relays_.release(relay);
    }

    send_relays<metered_publisher> relays_;
};

// A chain connects and closes each of its parts, and a probe would pass those calls on.
template <class Passing, class Probe>
struct probe_owner final : Passing {
    explicit probe_owner(std::unique_ptr<Probe> created) : Passing(*created), owned(std::move(created)) {}
    const std::unique_ptr<Probe> owned;
};

template <class Passing, class Probe, class Side>
Probe& append_probe(Side& part, std::vector<std::unique_ptr<Side>>& chain) {
    auto owner = std::make_unique<probe_owner<Passing, Probe>>(std::make_unique<Probe>(part));
    Probe& appended = *owner->owned;
    chain.push_back(std::move(owner));
    return appended;
}

}  // namespace

probe<consumer>& attach_nested_probe(consumer& part, std::vector<std::unique_ptr<consumer>>& chain) {
    return append_probe<passing_consumer, metered_consumer>(part, chain);
}

probe<publisher>& attach_nested_probe(publisher& part, std::vector<std::unique_ptr<publisher>>& chain) {
    return append_probe<passing_publisher, metered_publisher>(part, chain);
}

probe<consumer>& chain_probes::attach(consumer& part, std::size_t depth) {
    inputs_[depth] = std::make_unique<metered_consumer>(part, meter_.cost_of(depth + 1), meter_, calls_, depth);
    return *inputs_[depth];
}

probe<publisher>& chain_probes::attach(publisher& part, std::size_t depth) {
    const std::size_t number = meter_.output_part() - depth;
    outputs_[depth] = std::make_unique<metered_publisher>(part, meter_.cost_of(number - 1), meter_, calls_, number);
    return *outputs_[depth];
}

}  // namespace mqb::core
