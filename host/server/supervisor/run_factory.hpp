// Creates the runs of routes, in this process or in a child, and owns the threads on which they run.
#pragma once

#include "host/runtime/thread_pool.hpp"
#include "host/server/supervisor/watched_route.hpp"

#include <boost/asio/io_context.hpp>

#include <set>
#include <span>

namespace mqb::host {

// Its destructor joins the threads, so it must be destroyed before the runs that it has created.
class run_factory {
public:
    // `kept` may be null.
    run_factory(boost::asio::io_context& control, const host_state* kept, core::logger& log);

    // Routes may share an in-process channel. If one of these does, the runs that are created until end_group() all connect
    // before one of them reads.
    void begin_group(std::span<watched_route* const> routes);
    void end_group() noexcept { unconnected_routes_.reset(); }
    // Gives the route a monitor and a run that has not been started. `term` is null unless the route is exclusive.
    void create(watched_route& route, std::shared_ptr<const lease_term> term, stop_hooks hooks);
    [[nodiscard]] thread_pool& pool() noexcept { return pool_; }

private:
    boost::asio::io_context& control_;
    const host_state* kept_;
    core::logger& log_;
    std::shared_ptr<std::atomic<std::size_t>> unconnected_routes_;  // see route_environment
    std::set<std::string> routes_with_waiting_;                     // they may have stored messages, whatever a reload has made of them
    thread_pool pool_;
};

}  // namespace mqb::host
