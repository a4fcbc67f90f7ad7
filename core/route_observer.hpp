// Lets a host measure a route, sample its messages and revoke its permission to run.
#pragma once

#include "core/message.hpp"

#include <cstdint>
#include <string_view>

namespace mqb::core {

class ledger_watcher;
class route_points;

// Threads: called on the route's coroutine, except for on_retry. No function may block.
class route_observer {
public:
    virtual ~route_observer() = default;

    // Checked before each read. Once it is true, the route stops: it starts no read and no send, and cancels those in flight.
    [[nodiscard]] virtual bool is_fenced() noexcept = 0;
    // Checked at a stop. False leaves the messages of an in-process input where they are.
    [[nodiscard]] virtual bool drains_at_stop() const noexcept = 0;

    // The messages have passed the input's middlewares, and are borrowed for the call.
    virtual void on_received(const message_list& messages) noexcept = 0;
    virtual void on_sent(std::uint64_t duration_ns) noexcept = 0;
    // The output has accepted or refused these messages, `latency_ns` after on_received.
    virtual void on_settled(std::uint64_t messages, std::uint64_t latency_ns) noexcept = 0;
    // Also called by workers.
    virtual void on_retry(std::uint64_t messages) noexcept = 0;
    virtual void on_reconnect() noexcept = 0;

    // The route is stopping, and has delivered messages of a queue. True restarts its shutdown timeout.
    [[nodiscard]] virtual bool extend_stop() noexcept { return false; }
    // An endpoint or a middleware has been closed.
    virtual void on_closed() noexcept {}
    // A call has outlasted the shutdown timeout. False: the route fails with `cause`, and ends without that call. True: the route keeps
    // waiting, perhaps for ever, and the host decides when to give it up.
    [[nodiscard]] virtual bool adopt_overdue_stop(std::string_view /*cause*/) noexcept { return false; }
    // Asked once, when the route is created. The result lives as long as this observer. Null: points are not observed.
    [[nodiscard]] virtual route_points* points() noexcept { return nullptr; }
    // Asked before the first read. The result may be null, and lives as long as this observer.
    [[nodiscard]] virtual ledger_watcher* watcher() noexcept { return nullptr; }
    // The same for the ledger of the messages that come back from the waiting_store. They pass none of the input's steps.
    [[nodiscard]] virtual ledger_watcher* watcher_of_stored() noexcept { return nullptr; }
    // Asked before each read, so that a host can change route_definition::byte_share while the route runs.
    [[nodiscard]] virtual std::uint64_t byte_share(std::uint64_t defined) const noexcept { return defined; }
};

}  // namespace mqb::core
