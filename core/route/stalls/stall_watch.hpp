// Notices that a route keeps waiting for the same message, reports that in its status and its log, and ends a drain that cannot finish.
#pragma once

#include "core/route/stalls/front_finder.hpp"

namespace mqb::core {

// It looks at the route once a second while messages are on their way, so a successful send does nothing for it.
//
// Invariants:
//   - A stall is published only while one message has been in front at every look for `min_stall_age`. If its predecessor was losing
//     the connection, that time counts too, because the search for the cause moves the front.
//   - In an outage, messages can take turns in front. They count as one until a message is delivered.
//   - A stall is logged at most once a minute.
//   - A drain fails only at a failure of that message's own, and only if it has had no other cause to wait for five minutes.
//     A replay also fails at a message that keeps losing the connection, because nobody could skip it there.
class stall_watch {
public:
    stall_watch(route_context& context, const route_health& health, const send_plan& plan, const dispatch_queue& queue,
                const route_reader& reader, const input_chain& input, const std::vector<position_exchange::destination>& destinations);

    // Call it after every event of the route.
    void update() {
        const bool may_be_waiting = queue_.taken() != 0 || ledger_.has_waiting() || reader_.last_failure().failures != 0;
        if (!timer_.is_pending() && (may_be_waiting || finder_.holds_messages_in_outage())) start_timer();
    }
    void stop();
    [[nodiscard]] bool is_at_rest() const noexcept { return !timer_.is_pending(); }

    [[nodiscard]] const front_finder& finder() const noexcept { return finder_; }
    // The message in front now, if it is that of the published stall.
    [[nodiscard]] std::optional<front_message> stalled_front() const;
    [[nodiscard]] route_stall describe(const front_message& front) const;
    // Why it cannot be skipped; empty if it can.
    [[nodiscard]] std::string skip_refusal(const front_message& front) const;
    // The message has been skipped.
    void forget();

private:
    struct observation {
        std::array<std::uint8_t, 16> id{};
        std::uint64_t since_ns = 0;
        std::uint64_t since_wall_ns = 0;
        std::uint64_t in_front_ns = 0;  // since when; later than since_ns if the wait began at a predecessor
        std::uint64_t next_log_ns = 0;
        std::optional<std::uint64_t> own_since_ns = {};     // since when only its own failure has held it up
        std::optional<std::uint64_t> losing_since_ns = {};  // since when connecting has succeeded and sending has not
        std::uint32_t failures = 0;
        std::uint64_t received = 0;                   // messages of the route
        std::uint64_t received_ns = 0;                // when that number last changed
        std::optional<std::uint64_t> delivered = {};  // messages of the route, if the last look found an outage
        bool has_lost_connection = false;
        bool was_missed = false;  // the last look found no message in front
        bool is_stall = false;
    };

    void start_timer();
    void look();
    [[nodiscard]] bool awaits_redelivery() const;
    void observe(const front_message& front, std::uint64_t now);
    [[nodiscard]] bool is_stall(const front_message& front, std::uint64_t age_ns) const;
    [[nodiscard]] std::string reached_limit(const front_message& front) const;
    [[nodiscard]] std::string remedy_for(const front_message& front, bool can_skip) const;
    [[nodiscard]] bool is_given_up_in_time(const front_message& front) const;
    void log(const route_stall& stall, observation& seen);
    void limit_drain(const front_message& front, observation& seen);
    void limit_replay(const front_message& front, observation& seen);

    route_context& context_;
    const route_definition& route_ = context_.definition;
    timers& clock_ = *context_.clock;
    const send_plan plan_;
    const dispatch_queue& queue_;
    const route_reader& reader_;
    const ledger& ledger_;
    const promises source_;
    output_inquiry inquiry_;
    front_finder finder_;
    std::optional<observation> seen_;
    callback_timer timer_{clock_, [this] { look(); }};
};

}  // namespace mqb::core
