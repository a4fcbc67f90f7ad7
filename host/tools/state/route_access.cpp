#include "host/tools/state/route_access.hpp"

#include "host/server/admin/client.hpp"
#include "host/server/admin/host_requests.hpp"
#include "host/server/exit_code.hpp"
#include "host/server/fleet/registry.hpp"
#include "host/server/state/position_guard.hpp"
#include "host/state/state_server.hpp"
#include "host/tools/state/checkpoint_request.hpp"

#include <fmt/format.h>
#include <boost/json/parse.hpp>

#include <sys/stat.h>
#include <unistd.h>
#include <iostream>
#include <thread>

namespace mqb::host {

namespace {

void poll_until(const std::function<bool()>& condition, std::chrono::seconds limit) {
    const auto deadline = std::chrono::steady_clock::now() + limit;
    while (!condition() && std::chrono::steady_clock::now() < deadline) std::this_thread::sleep_for(std::chrono::milliseconds{10});
}

// `asked` hosts have already said that they do not run the route.
void require_no_other_hosts(const std::string& route, std::size_t asked) {
    const auto server = state::process_server();
    if (!server) return;
    const auto hosts = running_hosts(*server);
    if (!hosts) throw checkpoint_error(hosts.error().text);
    if (hosts->size() > asked)
        throw checkpoint_error(fmt::format(
            R"(the route "{}" may be running on another host; stop the hosts, or set "enabled: false" on the route and reload them)",
            route));
}

}  // namespace

route_access::route_access(std::filesystem::path state_path) : path_(std::move(state_path)) {
    struct stat format {};
    if (::stat((path_ / "format").c_str(), &format) != 0 && errno == ENOENT) {
        if (state::process_server()) return;
        std::cerr << fmt::format("warning: no host has used the state directory {}; if the route uses another, pass --state-dir\n",
                                 path_.string());
        return;
    }
    auto visited = state::state_directory::visit(path_);
    if (!visited) throw checkpoint_error(visited.error().text);
    // The host could not replace files that root creates there.
    if (format.st_uid != ::geteuid())
        throw checkpoint_error(fmt::format("the state directory {} belongs to another user; run this command with sudo -u '#{}'",
                                           path_.string(), format.st_uid));
    directory_ = std::move(*visited);
}

route_access::~route_access() {
    if (!lease_) return;
    lease_->release();
    poll_until([this] { return lease_->is_released(); }, std::chrono::seconds{5});
}

void route_access::require_stopped(const config::planned_route& route, const std::shared_ptr<coordinator>& leases) {
    auto locked = state::state_directory::open(path_);
    if (locked)
        directory_ = std::move(*locked);
    else
        require_stopped_in_host(route.definition.name, locked.error().text);
    require_known_defaults(route);
    if (route.is_exclusive && leases)
        acquire_lease(route.definition.name, leases);
    else if (route.is_enabled)
        require_no_other_hosts(route.definition.name, locked ? 0U : 1U);
}

// Other defaults can name another position.
void route_access::require_known_defaults(const config::planned_route& route) const {
    state::route_origins origins{*directory_};
    if (const auto read = origins.read_server(state::process_server()); !read) throw checkpoint_error(read.error().text);
    if (const std::string refusal = earlier_release_refusal(route, origins); !refusal.empty())
        throw checkpoint_error(refusal, exit_bad_input);
}

void route_access::require_stopped_in_host(const std::string& route, const std::string& lock_error) const {
    if (!directory_) throw checkpoint_error(lock_error);
    const auto response = admin::ask(directory_->socket_file(), admin::status_request());
    if (!response) throw checkpoint_error(response.error().text);
    if (!*response) throw checkpoint_error(lock_error);
    const boost::json::value host_status = boost::json::parse(**response);
    const boost::json::value* const routes = host_status.as_object().if_contains("routes");
    if (routes == nullptr) throw checkpoint_error(lock_error);
    const boost::json::value* const entry = routes->as_object().if_contains(route);
    if (entry == nullptr) return;
    const std::string_view route_state = entry->at("state").as_string().c_str();
    const bool has_ended = route_state == "failed" || route_state == "stopped" || route_state == "completed";
    if (!has_ended)
        throw checkpoint_error(
            fmt::format("the route \"{}\" is running (state: {}) and would overwrite the change; stop the host, or set "
                        "\"enabled: false\" on the route and run `mqbridge reload`",
                        route, route_state));
    if (!entry->at("next_try").is_null())
        throw checkpoint_error(fmt::format(
            "the route \"{0}\" is about to be restarted; run `mqbridge pause {0}` first, and `mqbridge resume {0}` afterwards", route));
}

void route_access::acquire_lease(const std::string& route, const std::shared_ptr<coordinator>& leases) {
    const lease& claim = lease_.emplace(leases, route);
    lease::status current;
    const auto is_decided = [&] {
        current = claim.current();
        return current.term || current.is_error || current.is_held_elsewhere;
    };
    poll_until(is_decided, std::chrono::seconds{30});
    if (!current.term)
        throw checkpoint_error(
            fmt::format("the route \"{}\" may be running on another host: {}; stop it everywhere", route, current.cause));
    const auto server = state::process_server();
    if (!server) return;
    const auto raised = server->raise_fence(route, [&] { return !current.term->is_over(); });
    if (!raised) throw checkpoint_error(raised.error().text);
}

std::string route_access::instance_directory(std::string_view route, std::string_view endpoint) const {
    if (!directory_) return (path_ / "instances").string();  // does not exist, so the input finds no position in it
    const auto directory = directory_->instance_directory(route, endpoint);
    if (!directory) throw checkpoint_error(directory.error().text);
    return directory->string();
}

}  // namespace mqb::host
