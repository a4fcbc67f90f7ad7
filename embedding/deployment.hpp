// deployment: an application's hold on a route that runs.
#pragma once

#include "core/result.hpp"
#include "core/route.hpp"

#include <chrono>
#include <memory>
#include <optional>
#include <string>

namespace mqb::embedding {

class running_route;

// Every function: any thread; those that wait: none of the bridge's, which is where handlers and endpoints run. May outlive its bridge. One
// that was moved from or detached holds nothing: its functions throw std::logic_error.
class deployment {
public:
    explicit deployment(std::shared_ptr<running_route> what) noexcept;
    deployment(deployment&&) noexcept;
    // Ends what was held before, as the destructor does.
    deployment& operator=(deployment&&) noexcept;
    // Stops the route in order and waits for its end, no longer than its shutdown_timeout and a second.
    ~deployment();

    [[nodiscard]] const std::string& name() const;
    // The `memory` channel that is the route's output, if its sends wait for the channel's reader. Otherwise it is empty.
    [[nodiscard]] const std::string& awaited_channel() const;
    // Reads no more, finishes and commits what is in flight within the shutdown_timeout of the route, closes. Does not wait.
    void stop();
    void pause();
    void resume();
    // Waits for the end, without asking for it: of a route that ends by itself, or was stopped. The answer is its last snapshot. A
    // stopped route ends within its shutdown_timeout and a second; what does not come back from a plugin is given up and counts as failed.
    core::route_snapshot join();
    // Nothing: it has not ended within that time.
    [[nodiscard]] std::optional<core::route_snapshot> join_for(std::chrono::milliseconds most);
    [[nodiscard]] core::route_snapshot snapshot() const;
    [[nodiscard]] core::route_state state() const { return snapshot().state; }
    [[nodiscard]] bool has_ended() const;
    // Lets go: the route runs until it ends, is stopped by name, or its bridge goes.
    void detach();

private:
    void end() noexcept;
    [[nodiscard]] running_route& held() const;

    std::shared_ptr<running_route> what_;
};

}  // namespace mqb::embedding
