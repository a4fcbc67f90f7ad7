// Serves `mqbridge skip`: describes the message that stalls a route, and makes it a dead letter on request.
#pragma once

#include "core/route/path/flight_sender.hpp"
#include "core/route/stalls/stall_watch.hpp"

namespace mqb::core {

// The request is {} or {"id": UUID}. The response has the members of route_stall except `since`, `skipped`, and the beginnings of the
// message's `payload` and `metadata` in hex. A refusal is the answer `rejected` with its reason. A skip passes these phases:
//
//   recalling    If the output has the message, its send is cancelled. If a step has it, the receive must end.
//   announcing   The outputs hear of the skip, so that a mirror puts the table in doubt.
//   storing      The ledger stores the dead letter, and only then acknowledges the message.
//
// If no message stalls the route, the front is the one that is due first among those that wait in memory for a retry.
//
// Invariants:
//   - Only the message whose id the request names is skipped, and only if it is in front and has not been delivered.
//   - The other messages of its send use no attempt, and keep their order.
//   - Each request is answered once and within the time limit. Nothing is skipped after a refusal, unless that says so.
class message_skipper {
public:
    message_skipper(route_context& context, route_health& health, route_tasks& tasks, stall_watch& stalls, route_reader& reader,
                    flight_sender& sender, const input_chain& input, waiting_room* room = nullptr);

    // Call it after every event of the route.
    void update() {
        if (phase_ != phase::idle) advance();
    }
    // As failure_listener::on_skipped.
    void on_skipped(std::string_view problem);
    void stop() { give_up("the route is stopping"); }
    [[nodiscard]] bool is_at_rest() const noexcept { return !deadline_.is_pending(); }

private:
    enum class phase : std::uint8_t { idle, recalling, announcing, storing };

    [[nodiscard]] status start(control_call& request);
    [[nodiscard]] std::optional<front_message> front_in_memory() const;
    [[nodiscard]] route_stall describe_wait(const front_message& front) const;
    void advance();
    [[nodiscard]] bool is_recalled();
    void order_dead_letter();
    void give_up(const std::string& reason);
    void complete(std::string_view refusal);

    route_context& context_;
    route_health& health_;
    route_tasks& tasks_;
    stall_watch& stalls_;
    route_reader& reader_;
    flight_sender& sender_;
    const input_chain& input_;
    waiting_room* const room_;          // may be null
    ledger* book_ = input_.book.get();  // that has the message
    phase phase_ = phase::idle;
    control_call* request_ = nullptr;
    front_message target_;  // without its buffers
    std::string metadata_;  // of the target
    bool is_in_flight_ = false;
    bool is_in_room_ = false;
    std::optional<std::uint32_t> batch_index_;  // of the target in the held flight
    callback_timer deadline_;
};

}  // namespace mqb::core
