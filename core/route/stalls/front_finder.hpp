// Finds the message that a route is waiting for, wherever it is held, and says why it waits.
#pragma once

#include "core/route/path/route_reader.hpp"
#include "core/route/stalls/output_inquiry.hpp"

namespace mqb::core {

// Valid until the next event of the route.
struct front_message {
    enum class place : std::uint8_t {
        failing_send,  // the route, a `retry` step or a link sends it again
        ledger,        // which presents it again
        step,          // of the input, which keeps it and fails each receive
        pending_send,  // nothing has failed, but the send does not complete
    };

    place held_in = place::pending_send;
    message subject;
    setback failure;
    bool is_beside_success = false;   // later messages get through
    bool is_unreachable = false;      // connecting fails, so nothing can be said about the message
    bool is_uncertain = false;        // it may have arrived, and no attempt has failed since
    bool lacks_dead_letters = false;  // the route is paused because it cannot store them
};

// The places are searched in the order of their list, and each for its oldest message. It changes nothing.
class front_finder {
public:
    front_finder(route_context& context, const route_health& health, const dispatch_queue& queue, const route_reader& reader,
                 const ledger& book, const output_inquiry& inquiry);

    [[nodiscard]] std::optional<front_message> find() const;
    [[nodiscard]] bool holds_messages_in_outage() const { return !health_.outage_cause().empty() && !ledger_.is_empty(); }
    // The flight that is sending this message or waits to send it again. Null if there is none.
    [[nodiscard]] flight* flight_of(const message& subject) const;

private:
    [[nodiscard]] std::vector<flight*> active_flights() const;
    [[nodiscard]] std::optional<front_message> in_failing_send(const std::vector<flight*>& flights) const;
    [[nodiscard]] std::optional<front_message> in_ledger() const;
    [[nodiscard]] std::optional<front_message> in_step() const;
    [[nodiscard]] std::optional<front_message> in_pending_send(const std::vector<flight*>& flights) const;
    [[nodiscard]] bool has_step_with_server() const;
    void judge_step_failure(front_message& front) const;
    void add_state_of_output(front_message& front) const;
    void add_lack_of_space(front_message& front) const;

    route_context& context_;
    const route_definition& route_ = context_.definition;
    const route_health& health_;
    const dispatch_queue& queue_;
    const route_reader& reader_;
    const ledger& ledger_;
    const output_inquiry& inquiry_;
};

[[nodiscard]] std::string id_text(const message& subject);

}  // namespace mqb::core
