// Passes the control `positions` between a route's outputs and its input, so that the input goes back if a target has lost commits.
#pragma once

#include "core/errand.hpp"
#include "core/reconnect/reconnecting_publisher.hpp"
#include "core/route.hpp"

#include <functional>
#include <string>
#include <vector>

namespace mqb::core {

// There is one round before the first receive, one each second, and one after the last settle.
// Invariant: only the first round moves the input. A later gap fails the route, because the messages in flight have passed it.
// It runs in the route's turn, and must be at rest before the chains are closed.
class position_exchange {
public:
    using failure_handler = std::function<void(std::string cause, bool needs_operator)>;

    position_exchange(const route_definition& route, bool uses_stamps, timers& clock, logger& log, failure_handler fail);

    struct destination {
        const endpoint_definition* endpoint;
        reconnecting_publisher* link;
    };

    void clear_outputs() noexcept {
        outputs_.clear();
        destinations_.clear();
    }
    // Ignores `endpoint` unless it is a destination of `root`, the route's output.
    void add_output(const endpoint_definition& root, const endpoint_definition& endpoint, reconnecting_publisher& link,
                    bool may_store_positions);
    [[nodiscard]] const std::vector<destination>& destinations() const noexcept { return destinations_; }

    // After everything has connected.
    void start(consumer& input);
    [[nodiscard]] bool is_starting() const noexcept { return is_starting_; }
    // Begins the last round, which is given little time.
    void finish();
    [[nodiscard]] bool is_finishing() const noexcept { return is_running_ && has_deadline_; }
    // Stopping the links cancels the call in flight.
    void stop();
    [[nodiscard]] bool is_at_rest() const noexcept { return !is_running_ && !has_deadline_; }

private:
    struct output {
        std::string path;
        publisher* link;  // null: it takes no part
    };
    struct findings;

    errand run();
    errand await_deadline();
    errand first_round();
    errand later_round();
    errand go_back(findings& found);
    errand ask_input(std::string request);
    errand ask_outputs(std::string request, findings& found);
    template <class Link>
    errand ask(Link& link, std::string request);
    [[nodiscard]] std::string obstacle_to(const findings& found) const;
    void fail(std::string cause, bool needs_operator);

    const route_definition& route_;
    const bool uses_stamps_;
    logger& log_;
    failure_handler fail_;
    std::vector<output> outputs_;
    std::vector<destination> destinations_;
    consumer* input_ = nullptr;  // null: it takes no part
    errand_call<control_call> call_;
    alarm_clock pause_;
    alarm_clock deadline_;
    bool is_running_ = false;
    bool is_starting_ = false;
    bool has_deadline_ = false;
    bool is_stopped_ = false;
};

}  // namespace mqb::core
