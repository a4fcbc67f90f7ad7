// Gives a command the state of a route, and before a change makes sure that the route is not running.
#pragma once

#include "host/config/plan.hpp"
#include "host/server/services/lease.hpp"
#include "host/state/state_directory.hpp"

namespace mqb::host {

// Errors: checkpoint_error.
class route_access {
public:
    explicit route_access(std::filesystem::path state_path);
    route_access(const route_access&) = delete;
    route_access& operator=(const route_access&) = delete;
    ~route_access();

    // Until destruction, holds the lock of the state directory unless a host has it, and the lease of an exclusive route.
    void require_stopped(const config::planned_route& route, const std::shared_ptr<coordinator>& leases);
    [[nodiscard]] std::string instance_directory(std::string_view route, std::string_view endpoint) const;

private:
    void require_known_defaults(const config::planned_route& route) const;
    void require_stopped_in_host(const std::string& route, const std::string& lock_error) const;
    void acquire_lease(const std::string& route, const std::shared_ptr<coordinator>& leases);

    const std::filesystem::path path_;
    std::optional<state::state_directory> directory_;  // none if no host has used the path
    std::optional<lease> lease_;
};

}  // namespace mqb::host
