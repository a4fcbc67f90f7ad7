// Decides, once for each run of a route, how many sends it makes at a time, in what order, and what it does with a failed message.
#pragma once

#include "core/route.hpp"

#include <optional>

namespace mqb::core {

// How a received batch becomes flights.
enum class dispatch_mode : std::uint8_t {
    whole,       // one flight, which any slot may send
    by_slot,     // one flight for each slot that owns some of its keys
    one_by_one,  // a message waits until the previous one of its lane or key has ended
    singly,      // one flight for each request, so that no reply waits for another
};

struct send_plan {
    dispatch_mode mode = dispatch_mode::whole;
    std::uint32_t slots = 1;
    std::uint32_t window = 1;          // flights of one slot
    std::uint32_t window_ceiling = 0;  // to which the window can grow; 0: it is fixed
    bool orders_by_key = false;        // `one_by_one` goes by order_by instead of lanes
    bool joins = false;                // the flights that wait for a slot go in one send
    bool may_flush_early = false;      // the output takes a flush beside other sends
    bool retries_in_place = false;     // the route sends a failed message again, instead of returning it to the ledger
    bool pipelines_in_order = false;   // several ordered sends are in flight, and those behind a failed one return unsent
    bool forbids_gaps = false;         // the source redelivers, so nothing may overtake a message that a stop has returned
    bool can_nack = true;              // the input takes back what cannot be sent now
    bool can_reject = true;            // and what can never be sent
    bool wants_replies = false;        // the input takes responses
    bool relays_replies = false;       // and they come from a service
    bool retry_stalls_input = false;   // the input cannot acknowledge past an unanswered request
};

// An output that holds messages for minutes, to write them together, needs a window this wide.
[[nodiscard]] inline bool may_collect_messages(const route_definition& route) noexcept { return route.send_window >= 1024; }

// `source` is promised by the input's endpoint. `input` and `output` include the middlewares; `input` is empty if it is unknown.
[[nodiscard]] send_plan plan_sends(const route_definition& route, promises source, std::optional<promises> input, promises output);

}  // namespace mqb::core
