// Refuses to repeat a request whose `expiry` has passed: nobody waits for its reply, and the service may act on it again.
#pragma once

#include "core/expired_requests.hpp"
#include "core/metadata_time.hpp"
#include "core/route/chain/screening_publisher.hpp"
#include "core/timers.hpp"

#include <set>

namespace mqb::core {

// Stands next to the output, so it sees the repeats of the route, of a step and of a reconnection. A first attempt is always made.
class request_deadlines final : public screening_publisher {
public:
    request_deadlines(std::unique_ptr<publisher> output, timers& clock, expired_requests* expired)
        : screening_publisher(std::move(output)), clock_(clock), expired_(expired) {}

private:
    static constexpr std::size_t max_unanswered = 65536;

    static std::optional<std::uint64_t> deadline_of(const message& request) noexcept {
        const metadata_entry expiry = last_entry(request.metadata, expiry_metadata_key);
        const bool is_plain_header = last_entry(request.metadata, "mqb.src.header.expiry").value == expiry.value;
        return is_plain_header ? std::nullopt : metadata_time_ms(expiry);
    }

    verdict screen(const message& request) override {
        if (unanswered_.empty() && request.delivery_count <= 1) return {};
        const auto deadline = deadline_of(request);
        if (!deadline || *deadline > clock_.now_wall() / 1'000'000) return {};
        const bool is_repeat = unanswered_.erase({*deadline, request.id}) != 0 || request.delivery_count > 1;
        if (!is_repeat) return {};
        if (expired_ != nullptr) expired_->add(request.id);
        return {.refusal = "the request has expired without a response, so it is not sent again"};
    }

    void on_outcome(const message& request, const outcome& result) override {
        const bool is_final = result.sent() == send_result::done || result.sent() == send_result::refused;
        const bool has_left = result.sent() != send_result::unsent || (result.flags & was_uncertain) != 0;
        if (!has_left || (is_final && unanswered_.empty())) return;
        const auto deadline = deadline_of(request);
        if (!deadline) return;
        if (is_final)
            unanswered_.erase({*deadline, request.id});
        else
            unanswered_.emplace(*deadline, request.id);
        if (unanswered_.size() > max_unanswered) unanswered_.erase(unanswered_.begin());
    }

    timers& clock_;
    expired_requests* const expired_;                                       // may be null
    std::set<std::pair<std::uint64_t, decltype(message::id)>> unanswered_;  // by deadline
};

}  // namespace mqb::core
