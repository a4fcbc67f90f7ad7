#include "host/server/supervisor/host_stop.hpp"

#include <csignal>
#include <utility>

namespace mqb::host {

// Signals that come together mean one thing: a terminal and a wrapper that both send one, a service manager that sends several kinds.
// Nobody asks twice as fast as this.
constexpr std::chrono::milliseconds signal_burst{100};

host_stop::reaction host_stop::on_signal(int number, steady_time now) {
    if (!first_signal_at_) {
        first_signal_at_ = now;
        const std::string name = number == SIGINT ? "SIGINT" : "SIGTERM";
        log_.write(core::log_level::info, "", "", name + ": stopping" + (has_begun_ ? " already; another signal exits immediately" : ""));
        return has_begun_ ? reaction::none : reaction::stop;
    }
    if (now - *first_signal_at_ < signal_burst) return reaction::none;
    log_.write(core::log_level::warning, "", "", "second signal: exiting immediately");
    return reaction::exit;
}

bool host_stop::begin() noexcept {
    if (defers_) {
        is_pending_ = true;
        return false;
    }
    has_begun_ = true;
    return true;
}

bool host_stop::set_deferred(bool defers) noexcept {
    defers_ = defers;
    return !defers && std::exchange(is_pending_, false);
}

}  // namespace mqb::host
