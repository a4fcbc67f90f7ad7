// running_route: the one coroutine of a route, which drives its parts from their creation to the final status. Use core/route.hpp.
#pragma once

#include "core/route/chain/route_chain.hpp"
#include "core/route/controls/state_announcer.hpp"
#include "core/route/path/flight.hpp"
#include "core/route/path/keyed_queue.hpp"
#include "core/route/workers/leaf_gate.hpp"
#include "core/route/workers/route_worker.hpp"
#include "core/route_observer.hpp"

#include <boost/asio/awaitable.hpp>

namespace mqb::core {

class route_context;
class route_endpoints;
class route_health;
class route_startup;
class route_tasks;
enum class route_wait : std::uint8_t;

// A run is create -> connect -> move_messages -> come_to_rest -> close -> finish. A stop or a failure skips ahead to come_to_rest, or to
// close if not everything was created. docs/extend/architecture.md describes the parts.
//
// Invariants:
//   - Nothing is closed before everything is at rest, which means that no call or timer is pending.
//   - If a call never returns, the route is left behind: it reports its end, but is never destroyed.
//   - Each part refers only to the members above it, so they are destroyed in a safe order. Only the tasks also refer to the links,
//     which are destroyed before them, so a task's destructor must not use one.
//
// Threads: the public functions may be called from any thread. Everything else runs in the coroutine.
class running_route final : public std::enable_shared_from_this<running_route>, private failure_listener {
public:
    running_route(route_definition definition, const route_environment& in);
    virtual ~running_route();

    void start(std::function<void()> on_ended);
    void stop();
    void pause();
    void resume();
    void abandon(std::string cause);
    void set_blocked(std::string cause);
    void ask_lag(std::function<void()> told);
    void control_input(std::string name, std::string request, control_callback done);
    [[nodiscard]] route_snapshot snapshot() const;
    [[nodiscard]] route_state current_state() const;
    [[nodiscard]] const route_definition& definition() const noexcept;

private:
    struct message_path;

    static boost::asio::awaitable<void> run(std::shared_ptr<running_route> self);
    boost::asio::awaitable<bool> live();
    boost::asio::awaitable<bool> create();

    boost::asio::awaitable<void> move_messages();
    bool send_ready();
    [[nodiscard]] bool is_over() const noexcept;
    [[nodiscard]] route_wait current_wait() const noexcept;
    void serve_requests();
    void follow_waiting_store();

    void check_fence();
    [[nodiscard]] bool begin_emptying();
    void begin_hurrying();
    void on_failure();
    void on_late();
    void stop_links();
    boost::asio::awaitable<bool> come_to_rest();
    [[nodiscard]] bool is_at_rest() const noexcept;
    boost::asio::awaitable<bool> close();
    void leave_behind();
    void finish();

    void on_halt(cause_code code, std::string_view why) override;
    void on_skipped(std::string_view problem) override;
    void on_dead_lettered(std::size_t count, const failure_note& last) override;
    [[nodiscard]] std::string without_secrets(std::string_view text) const override;

    const std::unique_ptr<route_context> context_;
    std::function<void()> on_ended_;
    const std::unique_ptr<route_health> health_;
    const std::unique_ptr<route_tasks> tasks_;
    const std::unique_ptr<route_endpoints> endpoints_;
    const std::unique_ptr<route_startup> startup_;
    std::unique_ptr<message_path> path_;  // null until everything is created
};

}  // namespace mqb::core
