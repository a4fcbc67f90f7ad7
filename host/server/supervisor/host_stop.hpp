// Decides when the whole host stops, and what a SIGTERM or SIGINT means.
#pragma once

#include "host/server/supervisor/watched_route.hpp"

namespace mqb::host {

// Once the host is stopping, it stays so. A stop that is requested while stops are deferred is remembered until they no longer are.
class host_stop {
public:
    enum class reaction { none, stop, exit };

    explicit host_stop(core::logger& log) : log_(log) {}

    // Logs the signal. The first one stops the routes, and a later one ends the process.
    [[nodiscard]] reaction on_signal(int number, steady_time now);
    // Returns false if the stop is deferred.
    [[nodiscard]] bool begin() noexcept;
    // Returns true if a deferred stop is due now.
    [[nodiscard]] bool set_deferred(bool defers) noexcept;
    [[nodiscard]] bool has_begun() const noexcept { return has_begun_; }

private:
    core::logger& log_;
    std::optional<steady_time> first_signal_at_;
    bool has_begun_ = false;
    bool defers_ = false;
    bool is_pending_ = false;
};

}  // namespace mqb::host
