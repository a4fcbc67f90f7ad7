// The work that a route does beside moving messages: the controls that it sends at its start, while it runs and at its end.
#pragma once

#include "core/reconnect/reconnecting_publisher.hpp"
#include "core/route/controls/position_exchange.hpp"
#include "core/route/controls/state_announcer.hpp"
#include "core/route/route_health.hpp"
#include "core/tables/table_exchange.hpp"

namespace mqb::core {

// Each task decides for itself whether the route's endpoints need it. Their life is start -> wind_down -> finish -> stop, and only
// `stop` is certain to be called.
//
// Invariants:
//   - Positions are compared before any other task starts, and before the first receive.
//   - The output hears that the input has ended only after every other task has succeeded.
//   - The tasks use the links, so they must be at rest before those are closed.
class route_tasks {
public:
    route_tasks(route_context& context, const route_health& health);

    // The chain builder registers the outputs here.
    [[nodiscard]] position_exchange& positions() noexcept { return positions_; }

    // After everything has connected. Returns whether the route may go on.
    boost::asio::awaitable<bool> start(reconnecting_consumer& input, promises of_input, reconnecting_publisher& output);
    // Whether `start` was interrupted before the positions were compared.
    [[nodiscard]] bool blocks_start() const noexcept { return positions_.is_starting(); }

    // Call it after every event of the route.
    void update(bool has_flights) {
        if (announcer_) announcer_->update(announced_state(has_flights));
    }
    // The input has ended after `received` messages, all settled. False: ask it again once it is no longer held.
    [[nodiscard]] bool accepts_end(std::uint64_t received) { return tables_.accepts_end(received); }
    [[nodiscard]] bool holds_input() const noexcept { return tables_.holds_input(); }

    // Some outputs must record that a message will be missing before it is skipped. These three are as in table_exchange.
    void announce_skip(const buffer& metadata) { tables_.announce_skip(metadata); }
    [[nodiscard]] bool is_announcing_skip() const noexcept { return tables_.is_announcing_skip(); }
    void withdraw_skip() noexcept { tables_.withdraw_skip(); }

    // The route has left its main loop.
    void wind_down() { tables_.stop(); }
    // Everything is settled and flushed.
    boost::asio::awaitable<void> finish(bool has_input_ended, publisher& output);
    // Stopping the links cancels the calls in flight.
    void stop();
    [[nodiscard]] bool is_at_rest() const noexcept { return positions_.is_at_rest() && tables_.is_at_rest(); }

private:
    [[nodiscard]] state_announcer::state announced_state(bool has_flights) const;
    void check_tables();
    boost::asio::awaitable<void> report_end(bool is_complete, publisher& output);

    route_context& context_;
    const route_health& health_;
    position_exchange positions_;
    table_exchange tables_;
    std::optional<state_announcer> announcer_;
    const reconnecting_publisher* output_ = nullptr;  // set with `announcer_`
    std::vector<std::string> essential_outputs_;      // every message needs them; named as in on_link_state
    awaited_call<control_call> end_notice_;
};

}  // namespace mqb::core
