// Passes the control `tables` between a route's outputs and its input, and shows their reports to the observer.
#pragma once

#include "core/errand.hpp"
#include "core/publisher.hpp"
#include "core/route.hpp"
#include "core/tables/table_observer.hpp"

#include <optional>
#include <string>
#include <vector>

namespace mqb::core {

// A round asks the outputs and then the input, each with the last response of the other side.
// Invariant: a drain ends only if its input has ended again after a round that began when everything was settled. The input has then seen
// every pass that an output wants.
// It runs in the route's turn, and must be at rest before the chains are closed.
class table_exchange {
public:
    table_exchange(const route_definition& route, const route_environment& environment, timers& clock);

    void add_output(const endpoint_definition& endpoint, publisher& link);
    // After everything has connected. With `connect_only`, it comes to rest when the observer's task is done.
    void start(consumer& input);
    // Stopping the links cancels the call in flight.
    void stop();
    [[nodiscard]] bool is_at_rest() const noexcept { return !is_running_; }

    // The input has ended after `received` messages, all settled. False: ask it again once it is no longer held.
    [[nodiscard]] bool accepts_end(std::uint64_t received);
    [[nodiscard]] bool holds_input() const noexcept { return holds_input_; }
    // Tells the outputs that they will not get the message with this metadata, so that a mirror puts its table in doubt.
    void announce_skip(const buffer& metadata);
    // Until every output has confirmed it.
    [[nodiscard]] bool is_announcing_skip() const noexcept { return !skipped_table_.empty(); }
    void withdraw_skip() noexcept { skipped_table_.clear(); }
    // Why a route that has reached its end has failed; empty if it has not.
    [[nodiscard]] std::string failure_at_end() const;

private:
    [[nodiscard]] bool takes_part(const endpoint_definition& endpoint) const;
    [[nodiscard]] bool has_participants() const;
    [[nodiscard]] std::uint64_t interval_ns() const;
    [[nodiscard]] std::string request_for_outputs() const;
    errand relay();
    errand perform(std::string action);
    errand ask_outputs(std::string request);
    template <class Link>
    errand ask(Link*& link, std::string request, std::string& response);
    void publish();

    const route_definition& route_;
    const CustomEndpointFactory& endpoints_;
    table_observer* const observer_;  // may be null
    const table_task task_;
    consumer* input_ = nullptr;           // null: it takes no part
    std::vector<publisher*> outputs_;     // likewise
    std::vector<std::string> responses_;  // the last of the input, then of each output
    std::string error_;                   // of a call in the present round
    std::string skipped_table_;           // a JSON object, while it is announced
    errand_call<control_call> call_;
    alarm_clock pause_;
    std::optional<std::uint64_t> received_at_end_;
    bool has_news_ = false;
    bool holds_input_ = false;
    bool is_running_ = false;
    bool is_stopped_ = false;
};

}  // namespace mqb::core
