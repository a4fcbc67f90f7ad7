// Discards the messages of a disk buffer that reach its max_age while they wait for the output.
#pragma once

#include "core/callbacks.hpp"
#include "core/event_relay.hpp"
#include "core/metadata_time.hpp"
#include "core/route.hpp"
#include "core/route/chain/screening_publisher.hpp"
#include "core/timers.hpp"

namespace mqb::core {

// Whether the endpoint is the output or one of its branches, and has no branches itself. Endpoints of steps are not.
[[nodiscard]] inline bool is_destination_of(const endpoint_definition& output, const endpoint_definition& endpoint) {
    if (&output == &endpoint)
        return std::ranges::all_of(output.nested, [](const nested_definition& part) { return part.store != nullptr; });
    return std::ranges::any_of(output.nested, [&](const nested_definition& part) { return is_destination_of(part.endpoint, endpoint); });
}

// Stands next to each destination, so it sees every attempt. An output can also hold sends during an outage. Those with an expired message
// are cancelled now and then, and come here again. A working output is never interrupted, because a slow one would finish nothing.
class message_expiry final : private event_relay, public screening_publisher {
public:
    message_expiry(std::unique_ptr<publisher> output, std::uint64_t max_age_ms, timers& clock)
        : screening_publisher(std::move(output)), period_ns_(std::clamp<std::uint64_t>(max_age_ms, 1000, 30'000) * 1'000'000),
          clock_(clock) {
        screening_publisher::listen(this);
    }

    void listen(event_sink* sink) override { above_ = sink; }
    status close(call& request) override {
        if (!sweep_.is_pending()) return screening_publisher::close(request);
        closing_ = &request;
        sweep_.cancel();
        return status::pending;
    }

private:
    [[nodiscard]] bool has_expired(const message& waiting) const {
        const auto expiry_ms = metadata_time_ms(last_entry(waiting.metadata, "mqb.src.expires_at"));
        return expiry_ms && *expiry_ms < clock_.now_wall() / 1'000'000;
    }

    verdict screen(const message& outgoing) override {
        schedule_sweep();
        if (!has_expired(outgoing)) return {};
        on_count("buffer_expired", 1);
        return {.is_discarded = true};
    }

    void schedule_sweep() {
        if (!sweep_.is_pending()) sweep_.start_after(period_ns_);
    }

    void sweep() {
        if (call* const request = std::exchange(closing_, nullptr)) {
            if (const status answer = close(*request); answer != status::pending) request->done(*request, answer);
            return;
        }
        if (is_down_) cancel_sends_with([this](const message& waiting) { return has_expired(waiting); });
        if (has_pending_sends()) schedule_sweep();
    }

    void on_outcome(const message& /*sent*/, const outcome& result) override { is_down_ = is_down_ && !result.delivered(); }
    void on_state(bool connected, std::string_view cause) override {
        is_down_ = !connected;
        event_relay::on_state(connected, cause);
    }

    const std::uint64_t period_ns_;
    timers& clock_;
    callback_timer sweep_{clock_, [this] { sweep(); }};
    call* closing_ = nullptr;
    bool is_down_ = false;
};

}  // namespace mqb::core
