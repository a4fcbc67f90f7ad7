#include "core/limits/chain_probes.hpp"

#include "core/call_pool.hpp"

#include <utility>

namespace mqb::core {

namespace {

template <class Side>
class metered_part : public probe<Side> {
public:
    metered_part(Side& inner, step_cost& next, limit_meter& meter, limit_meter::activity& calls, std::size_t part)
        : probe<Side>(inner, next), meter_(meter), calls_(calls), part_(part), open_(calls.open[part]) {}

    status connect(call& request) override { return this->target.connect(request); }
    status control(control_call& request) override { return this->target.control(request); }
    status close(call& request) override { return this->target.close(request); }
    void listen(event_sink* sink) override { this->target.listen(sink); }

protected:
    // Returns the calling part, for `leave`.
    std::size_t enter() noexcept {
        meter_.tick();
        const std::size_t caller = calls_.running.load(std::memory_order_relaxed);
        calls_.running.store(part_, std::memory_order_relaxed);
        return caller;
    }
    void leave(std::size_t caller) noexcept {
        meter_.tick();
        calls_.running.store(caller, std::memory_order_relaxed);
    }
    void count_start() noexcept { open_.store(open_.load(std::memory_order_relaxed) + 1, std::memory_order_relaxed); }
    void count_end() noexcept { open_.store(open_.load(std::memory_order_relaxed) - 1, std::memory_order_relaxed); }

    limit_meter& meter_;
    limit_meter::activity& calls_;
    const std::size_t part_;

private:
    std::atomic<std::uint32_t>& open_;
};

class metered_consumer final : public metered_part<consumer> {
public:
    using metered_part::metered_part;

    status receive(receive_call& request) override {
        relay_.upper = &request;
        relay_.max_messages = request.max_messages;
        relay_.max_bytes = request.max_bytes;
        relay_.drain = request.drain;
        relay_.messages = {};
        relay_.batch = nullptr;
        relay_.texts.clear();
        const std::size_t caller = enter();
        count_start();
        const status result = target.receive(relay_);
        leave(caller);
        if (result != status::pending)
            finish();
        else if (part_ == 0)
            meter_.on_source_wait();
        return result;
    }
    status settle(settle_call& request) override {
        const std::size_t caller = enter();
        calls_.last_settled = part_;
        const status result = target.settle(request);
        leave(caller);
        if (part_ != 0 && calls_.last_settled == part_) meter_.on_settlement_held(part_);
        return result;
    }
    void cancel(call& request) override { target.cancel(&request == relay_.upper ? relay_ : request); }
    void free_batch(void* batch) override { target.free_batch(batch); }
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
        meter_.tick();
        if (part_ == 0 && relay_.batch) meter_.on_source_delivery();
        receive_call& upper = finish();
        upper.done(upper, result);
    }
    receive_call& finish() {
        count_end();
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
        relayed_send& relay = relay_for(request);
        const std::size_t caller = enter();
        count_start();
        meter_.on_send(part_);
        const status result = target.send(relay);
        leave(caller);
        if (result != status::pending) finish(relay);
        return result;
    }
    void cancel(call& request) override {
        relayed_send* const relay = relays_.find([&](const relayed_send& one) { return one.upper == &request; });
        target.cancel(relay ? *relay : request);
    }

private:
    struct relayed_send : send_call {
        metered_publisher* self = nullptr;
        send_call* upper = nullptr;
    };

    relayed_send& relay_for(send_call& request) {
        relayed_send& relay = relays_.take([this](relayed_send& created) {
            created.self = this;
            created.done = complete;
        });
        relay.upper = &request;
        relay.messages = request.messages;
        relay.outcomes = request.outcomes;
        relay.answer = request.answer ? pass_response : nullptr;
        relay.texts.clear();
        if (!request.texts.empty()) relay.texts = request.texts;
        return relay;
    }
    static void pass_response(send_call& relay, std::uint32_t index, const message& response) {
        send_call& upper = *static_cast<relayed_send&>(relay).upper;
        upper.answer(upper, index, response);
    }
    static void complete(call& ended, status result) noexcept {
        auto& relay = static_cast<relayed_send&>(ended);
        relay.self->meter_.tick();
        send_call& upper = relay.self->finish(relay);
        upper.done(upper, result);
    }
    send_call& finish(relayed_send& relay) {
        count_end();
        send_call& upper = *std::exchange(relay.upper, nullptr);
        if (!relay.texts.empty()) std::swap(upper.texts, relay.texts);
        relays_.give_back(relay);
        return upper;
    }

    call_pool<relayed_send> relays_;
};

}  // namespace

consumer& chain_probes::attach(consumer& part, std::size_t depth) {
    inputs_[depth] = std::make_unique<metered_consumer>(part, meter_.cost_of(depth + 1), meter_, calls_, depth);
    return *inputs_[depth];
}

publisher& chain_probes::attach(publisher& part, std::size_t depth) {
    const std::size_t number = meter_.output_part() - depth;
    outputs_[depth] = std::make_unique<metered_publisher>(part, meter_.cost_of(number - 1), meter_, calls_, number);
    return *outputs_[depth];
}

}  // namespace mqb::core
