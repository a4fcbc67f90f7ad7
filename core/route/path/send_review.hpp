// Decides what becomes of each message of a send that was not plainly delivered.
#pragma once

#include "core/ledger/ledger.hpp"
#include "core/route/path/retry_order.hpp"
#include "core/route/path/send_plan.hpp"
#include "core/route/route_health.hpp"

namespace mqb::core {

class waiting_room;

// Outcome                     Becomes
//   done                      ACK, or REPLY if it has a response
//   refused                   REJECT, which the ledger's policy turns into a dead letter
//   give_back                 NACK that reaches the source
//   again, uncertain, unsent  A retry in place, until max_deliveries makes it a REJECT; or NACK, and the ledger presents it again
//
// A message that an operator skips becomes a REJECT, unless it is done. One that a `retry` step has handed over goes to the waiting room.
//
// Invariant: each message of the send becomes one of the flight's `entries`, one of its `departed`, or one that the flight sends again.
class send_review {
public:
    // `room` may be null.
    send_review(route_context& context, route_health& health, const send_plan& plan, retry_order& order, ledger& book, waiting_room* room,
                const call_pool<flight>& flights)
        : context_(context), health_(health), plan_(plan), order_(order), ledger_(book), room_(room), flights_(flights) {}

    // Fills the flight's `entries`, and reduces it to the messages that it sends again.
    void review(flight& sent, status answer);
    [[nodiscard]] ledger& ledger_of(const flight& sent) const;

private:
    void decide(flight& sent, std::uint32_t position, flight::remainder& left);
    static void note_front(flight& sent, const flight::remainder& left, status answer);
    [[nodiscard]] bool postpone(flight& sent, std::uint32_t position, flight::remainder& left);
    [[nodiscard]] bool would_overtake(const flight& sent, const message& subject, const flight::remainder& left) const;
    void decide_retry(flight& sent, std::uint32_t position, flight::remainder& left);
    void reject(flight& sent, std::uint32_t position, death why, flight::remainder& left);
    [[nodiscard]] failure_note note_of(const flight& sent, std::uint32_t position) const;
    [[nodiscard]] bool is_worth_reporting(const flight& sent, status answer, std::string_view reason) const;

    route_context& context_;
    const route_definition& route_ = context_.definition;
    route_health& health_;
    const send_plan plan_;
    retry_order& order_;
    ledger& ledger_;
    waiting_room* const room_;
    const call_pool<flight>& flights_;
    status answer_ = status::ok;  // of the send under review
};

}  // namespace mqb::core
