// For tests: the services of a route on a manual clock, without its coroutine.
#pragma once

#include "core/middlewares/hand_source_test.hpp"
#include "core/middlewares/scripted_publisher_test.hpp"
#include "core/route/chain/route_chain.hpp"
#include "core/route/route_health.hpp"

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/io_context.hpp>

namespace mqb::core {

using lines = std::vector<std::string>;

struct recorded_log final : logger {
    [[nodiscard]] log_level lowest() const noexcept override { return log_level::debug; }
    void write(log_level /*level*/, std::string_view /*route*/, std::string_view /*endpoint*/, std::string_view text) noexcept override {
        texts.emplace_back(text);
    }
    lines texts;
};

inline route_definition plain_route() {
    route_definition route;
    route.name = "orders";
    route.input = {"source", "{}", "input", {}, {}};
    route.output = {"sink", "{}", "output", {}, {}};
    return route;
}

inline promises promising(std::uint32_t flags) {
    promises result;
    result.flags = flags;
    result.dispositions = bit(disposition::ack) | bit(disposition::nack) | bit(disposition::reject);
    return result;
}

struct parts_rig {
    explicit parts_rig(route_definition route = plain_route()) : context(std::move(route), environment(), {}) {}

    // Runs everything that is ready, after moving the clock.
    void wait_ms(std::uint64_t milliseconds) {
        clock.advance_to(clock.now_steady() + milliseconds * 1'000'000);
        do {
            events.restart();
            events.poll();
        } while (context.box.deliver_all());
    }
    // `has_ended` tells when the work is done.
    template <class Result>
    void spawn(boost::asio::awaitable<Result> work) {
        has_ended = false;
        boost::asio::co_spawn(events, std::move(work), [this](const std::exception_ptr& error, auto...) { has_ended = !error; });
        wait_ms(0);
    }
    [[nodiscard]] route_snapshot snapshot() const { return context.status.snapshot(context.counters, context.bytes_in_flight, clock); }
    // Puts a ledger over a source, which it returns.
    hand_source& make_input() {
        auto owned = std::make_unique<hand_source>();
        hand_source& source = *owned;
        input.leaf = promising(promises::acknowledges);
        input.book = std::make_unique<ledger>(std::move(owned), input.leaf, context.counters, context.box, clock);
        return source;
    }

    CustomEndpointFactory endpoints;
    CustomMiddlewareFactory middlewares;
    recorded_log log;
    boost::asio::io_context events;
    route_context context;
    manual_timers& clock = static_cast<manual_timers&>(*context.clock);
    route_health health{context};
    input_chain input;
    bool has_ended = false;

private:
    route_environment environment() {
        route_environment result{endpoints, middlewares, log, events.get_executor()};
        result.clocks = [](mailbox& box) { return std::make_unique<manual_timers>(box); };
        return result;
    }
};

}  // namespace mqb::core
