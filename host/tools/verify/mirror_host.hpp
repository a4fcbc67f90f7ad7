// Reaches the routes of a mirror: in the host that runs them, or by running them in this process.
#pragma once

#include "host/runtime/scrubber.hpp"
#include "host/server/plans/loaded_routes.hpp"
#include "host/state/state_directory.hpp"

#include <boost/json/value.hpp>

#include <memory>

namespace mqb::host {

struct verify_context {
    const loaded_routes& loaded;
    const state::state_directory& directory;
    const scrubber& clean;
    core::logger& log;
};

// A signal has stopped the routes that ran in this process.
struct verify_interrupted : std::exception {};

// Used by one thread. The functions throw verify_error.
class mirror_host {
public:
    explicit mirror_host(const verify_context& context);
    ~mirror_host();
    mirror_host(const mirror_host&) = delete;
    mirror_host& operator=(const mirror_host&) = delete;

    [[nodiscard]] bool is_running() const;
    // Runs the routes here until `stop`. No host may be running.
    void start(std::vector<config::planned_route> routes);
    void stop();
    // Throws verify_interrupted.
    void check_signals() const;

    // The route's member of `status --json`.
    [[nodiscard]] boost::json::value status_of(const std::string& route) const;
    // A request `status` or `repair` of the host's socket.
    [[nodiscard]] boost::json::value ask(const boost::json::object& request) const;

private:
    class own_host;

    const verify_context& context_;
    std::unique_ptr<own_host> own_;
};

}  // namespace mqb::host
