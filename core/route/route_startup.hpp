// Creates the endpoints of a route and connects them, within its startup timeout.
#pragma once

#include "core/route/controls/route_tasks.hpp"
#include "core/route/path/send_plan.hpp"
#include "core/route/route_endpoints.hpp"

namespace mqb::core {

// The steps are create_chains, create_slots and connect. Each retries until it works, and returns false if the configuration is wrong
// or the route stops or fails.
//
// Invariants:
//   - The output is created and connected before the input, so that nothing is read before it can be written.
//   - A partly created chain is closed before the next attempt. Every complete one is in `endpoints`.
class route_startup {
public:
    route_startup(route_context& context, route_health& health, route_tasks& tasks, route_endpoints& endpoints);

    boost::asio::awaitable<bool> create_chains();
    // Each worker keeps `owner` alive, which must own the context.
    boost::asio::awaitable<bool> create_slots(send_plan plan, std::shared_ptr<void> owner);
    boost::asio::awaitable<bool> connect();
    // Waits briefly for the routes that start together with this one.
    boost::asio::awaitable<void> await_other_routes();

    void cancel_timeout() { timeout_.cancel(); }
    [[nodiscard]] bool is_at_rest() const noexcept { return !timeout_.is_pending(); }

private:
    using attempt = boost::asio::awaitable<std::optional<failure>>;
    struct lag_probe;

    [[nodiscard]] chain_parts parts_of(const route_definition& route);
    boost::asio::awaitable<bool> keep_trying(std::function<attempt()> try_once);
    template <class Chain>
    attempt keep_or_discard(boost::asio::awaitable<made<Chain>> creating, std::optional<Chain>& into);
    attempt try_output();
    attempt try_dead_letters();
    attempt try_workers(std::shared_ptr<void> owner);

    template <class Side>
    boost::asio::awaitable<bool> connect_part(Side& part, std::string_view path);
    template <class Side>
    boost::asio::awaitable<bool> ask_permissions(Side& endpoint, std::string_view path);
    [[nodiscard]] bool awaits_output(const awaited_call<call>& connecting) const;
    boost::asio::awaitable<void> probe_lag(const awaited_call<call>& connecting);
    void on_timeout();

    route_context& context_;
    const route_definition& route_ = context_.definition;
    const route_environment& environment_ = context_.environment;
    route_shutdown& shutdown_ = context_.shutdown;
    route_health& health_;
    route_tasks& tasks_;
    route_endpoints& endpoints_;
    callback_timer timeout_{*context_.clock, [this] { on_timeout(); }};
    awaited_call<control_call> permissions_;
};

}  // namespace mqb::core
