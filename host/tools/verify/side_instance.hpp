// Runs a further instance of a route in this process, without the lock of the state directory and without dead letters.
#pragma once

#include "core/route.hpp"
#include "host/config/known_types.hpp"
#include "host/runtime/thread_pool.hpp"
#include "host/server/routes/route_monitor.hpp"

#include <boost/json/value.hpp>

#include <future>

namespace mqb::host {

// Used by one thread. If a plugin hangs, the destructor ends the process.
class side_instance {
public:
    // It connects at once, and reads nothing before `resume`.
    side_instance(core::route_definition definition, core::table_task task, const config::known_types& types, core::logger& log,
                  core::instance_directories directories = {});
    ~side_instance();
    side_instance(const side_instance&) = delete;
    side_instance& operator=(const side_instance&) = delete;

    void resume() { route_.resume(); }
    // Waits a moment for its end. Throws verify_error if it has failed, or has been in trouble for too long.
    [[nodiscard]] bool has_ended();
    // Null until an endpoint has reported something.
    [[nodiscard]] boost::json::value report() const;

private:
    thread_pool pool_{4};
    std::shared_ptr<route_monitor> monitor_;
    core::route route_;
    std::future<void> end_;
    std::chrono::steady_clock::time_point last_healthy_ = std::chrono::steady_clock::now();
};

}  // namespace mqb::host
