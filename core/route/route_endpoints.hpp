// Owns the endpoints, middlewares and workers of a route, passes their events on, and stops and closes them.
#pragma once

#include "core/limits/chain_probes.hpp"
#include "core/route/chain/route_chain.hpp"
#include "core/route/path/flusher.hpp"
#include "core/route/route_health.hpp"
#include "core/route/workers/leaf_gate.hpp"
#include "core/route/workers/route_worker.hpp"

namespace mqb::core {

class waiting_room;

// route_startup fills the members, so each may be missing if the route ends early.
//
// Invariants:
//   - A part is closed only at rest, and before the part that it wraps. The members are destroyed in that order, too.
//   - A part whose close does not return is never destroyed: the route is then left behind.
class route_endpoints final : public event_sink {
public:
    static constexpr const char* dead_letters_path = "dead_letters.endpoint";
    // A part that is discarded during the startup does not start the shutdown timeout, because the route goes on.
    enum class occasion : bool { route_ends, discarded };

    route_endpoints(route_context& context, route_health& health);
    virtual ~route_endpoints() = default;

    // The top of the input's chain. Receives, their cancellation and settlements go through it.
    [[nodiscard]] consumer& source() const { return probes.front()->input(); }
    // Publishes when the next connect is due. `creation_ns` is the time of the next attempt to create a part, or 0.
    void publish_next_try(std::uint64_t creation_ns = 0);

    // See `pausing` for these two.
    void end_paces();
    void end_pauses();
    // Enters the phase `hurrying`, in which neither a middleware nor the ledger retries.
    void hurry();
    // No more attempts to connect. Calls that wait for a connection are cancelled.
    void stop_links();
    [[nodiscard]] bool is_at_rest() const noexcept;

    // Each returns false if a call has outlasted the shutdown timeout, which fails the route.
    boost::asio::awaitable<bool> close_all();
    boost::asio::awaitable<bool> close(input_chain& chain, occasion why);
    boost::asio::awaitable<bool> close(output_chain& chain, occasion why);
    boost::asio::awaitable<bool> close(route_worker& worker, occasion why);

private:
    template <class Side>
    boost::asio::awaitable<bool> close_stack(std::vector<std::unique_ptr<Side>>& middlewares, Side* base, std::string_view path,
                                             occasion why);
    template <class Side>
    boost::asio::awaitable<bool> close_part(Side& part, std::string_view path, occasion why);

    void on_state(bool connected, std::string_view cause) override;
    void on_link_state(std::string_view endpoint, link_state state, std::string_view cause) override;
    void on_lanes_ending(std::span<const std::uint64_t> lanes, std::uint64_t deadline_ns, std::uint64_t token) override;
    void on_count(std::string_view name, std::int64_t delta) override { context_.status.add_count(name, delta); }
    void on_warning(std::string_view text) override { context_.warn({}, text); }
    void on_bad_config(std::string_view text) override { context_.fail(std::string{text}); }
    void on_misbehaviour(std::string_view text) override { context_.fail_permanently(std::string{text}); }

    route_context& context_;
    route_health& health_;

public:
    route_definition shared_by_workers;                 // the route without the output's middlewares
    std::vector<nested_definition> dead_letter_target;  // empty unless `dead_letters` names an endpoint
    std::vector<std::unique_ptr<chain_probes>> probes;  // the route's, then each worker's
    std::optional<input_chain> input;
    std::optional<output_chain> output;
    std::vector<std::shared_ptr<void>> stuck;  // discarded parts whose close has not returned
    std::unique_ptr<publisher> dead_letter_output;
    flusher dead_letter_flusher{context_, dead_letters_path};
    std::unique_ptr<dead_letter_store> dead_letters;
    std::optional<leaf_gate> gate;  // between the workers and the output
    std::vector<std::shared_ptr<route_worker>> workers;
    std::vector<std::unique_ptr<buffer_publisher>> joiners;  // one for each slot, if the plan joins sends
    waiting_room* room = nullptr;                            // null unless the route has one
    std::vector<publisher*> entries;                         // to which each slot sends
};

}  // namespace mqb::core
