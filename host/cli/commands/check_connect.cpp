#include "host/cli/commands/check_connect.hpp"

#include "host/cli/admin/client.hpp"
#include "host/cli/commands/check_coordinator.hpp"
#include "host/cli/commands/commands.hpp"
#include "host/cli/commands/state_option.hpp"
#include "host/cli/routes/supervisor.hpp"

#include <boost/json/parse.hpp>

#include <chrono>
#include <cstdlib>
#include <memory>
#include <set>

namespace mqb::host {

namespace {

constexpr std::chrono::milliseconds usual_limit{10'000};

// What a route would say is in the results.
class silent_logger final : public core::logger {
public:
    [[nodiscard]] core::log_level lowest() const noexcept override { return core::log_level::host_misbehaves; }
    void write(core::log_level, std::string_view, std::string_view, std::string_view) noexcept override {}
};

// The other end of a route that has one endpoint to connect to.
core::endpoint_definition placeholder(core::side which) {
    core::endpoint_definition out;
    out.type = which == core::consumer_side ? "static" : "null";
    out.config = which == core::consumer_side ? R"({"body":"","count":1})" : "{}";
    out.path = which == core::consumer_side ? "input" : "output";
    return out;
}

// The cause says where, and that is known here.
std::string reason(const core::route_snapshot& s, const std::string& path) {
    if (s.cause.empty()) return std::string{core::to_text(s.state)};
    return s.cause.starts_with(path + ": ") ? s.cause.substr(path.size() + 2) : s.cause;
}

// Empty if no host responds.
std::set<std::string> addresses_of_running_host(const loaded_routes& loaded, const std::string& state_dir) {
    if (std::ranges::all_of(loaded.routes, [](const auto& route) { return route.listeners.empty(); })) return {};
    const auto path = find_state_directory(state_dir, loaded.set.state_dir);
    if (!path) return {};
    const auto directory = state::state_directory::visit(*path);
    if (!directory) return {};
    const auto response = admin::ask(directory->socket_file(), R"({"do":"health"})");
    if (!response || !*response) return {};
    boost::system::error_code ignored;
    const boost::json::value health = boost::json::parse(**response, ignored);
    const boost::json::value* const bound = health.find_pointer("/bound", ignored);
    if (bound == nullptr) return {};
    std::set<std::string> addresses;
    for (const boost::json::value& address : bound->as_array()) addresses.emplace(address.as_string().c_str());
    return addresses;
}

class connects {
public:
    explicit connects(std::set<std::string> host_addresses) : host_addresses_(std::move(host_addresses)) {}

    void add_result(connect_result result) { results_.push_back(std::move(result)); }

    void add(const config::planned_route& route, core::endpoint_definition what, core::side which) {
        const core::route_definition& of = route.definition;
        results_.push_back({of.name, what.path, what.type, ""});
        if (const auto listener = route.listeners.find(what.path);
            listener != route.listeners.end() && host_addresses_.contains(listener->second)) {
            results_.back().skipped = "the running host listens on " + listener->second;
            return;
        }
        result_of_plan_.push_back(results_.size() - 1);
        config::planned_route made;
        core::route_definition& d = made.definition;
        d = of;
        d.connect_only = true;
        d.drain = true;
        d.startup_timeout = of.startup_timeout.value_or(usual_limit);
        d.dead_letters.endpoint.reset();
        d.input = which == core::consumer_side ? std::move(what) : placeholder(core::consumer_side);
        d.output = which == core::publisher_side ? std::move(what) : placeholder(core::publisher_side);
        // One connection tells what there is to tell.
        d.concurrency = 1;
        plan_.push_back(std::move(made));
    }

    int run(const config::known_types& types, const connect_reporter& report) {
        silent_logger log;
        std::unique_ptr<supervisor> all;
        const auto take = [&] {
            const std::vector<route_report> reports = all->reports();
            for (std::size_t i = 0; i < reports.size(); ++i) {
                const core::route_snapshot& s = reports[i].snapshot;
                connect_result& result = results_[result_of_plan_[i]];
                result.created = s.created;
                if (s.state != core::route_state::completed) result.why = reason(s, result.path);
            }
        };
        // A plugin that does not come back keeps a thread for ever; the process ends without it.
        all = std::make_unique<supervisor>(std::move(plan_), types, log, [&] {
            take();
            report(results_);
            std::_Exit(exit_failed);
        });
        all->run();
        take();
        return report(results_);
    }

private:
    const std::set<std::string> host_addresses_;
    std::vector<connect_result> results_;
    std::vector<std::size_t> result_of_plan_;  // for each entry of plan_, its index in results_
    std::vector<config::planned_route> plan_;
};

}  // namespace

int connect_all(const loaded_routes& loaded, const std::string& state_dir, const connect_reporter& report) {
    connects each{addresses_of_running_host(loaded, state_dir)};
    for (const config::planned_route& r : loaded.routes) {
        if (!r.is_enabled) continue;
        const core::route_definition& d = r.definition;
        each.add(r, d.input, core::consumer_side);
        each.add(r, d.output, core::publisher_side);
        if (d.dead_letters.endpoint) each.add(r, *d.dead_letters.endpoint, core::publisher_side);
    }
    for (connect_result& result : try_coordinator(loaded, usual_limit)) each.add_result(std::move(result));
    return each.run(loaded.types, report);
}

}  // namespace mqb::host
