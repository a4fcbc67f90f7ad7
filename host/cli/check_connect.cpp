#include "host/cli/check_connect.hpp"

#include "core/route/chain/stamp_roles.hpp"
#include "core/route/stalls/lag_probe.hpp"
#include "core/schema/component_traits.hpp"
#include "host/cli/built_tools.hpp"
#include "host/cli/check_coordinator.hpp"
#include "host/cli/check_partner.hpp"
#include "host/config/stamp_scopes.hpp"
#include "host/server/admin/client.hpp"
#include "host/server/exit_code.hpp"
#include "host/server/plans/local_files.hpp"
#include "host/server/plans/state_option.hpp"
#include "host/server/supervisor/descriptor_limit.hpp"
#include "host/server/supervisor/supervisor.hpp"
#include "host/tools/verify/commands.hpp"

#include <mqb/base/url.hpp>

#include <boost/json/parse.hpp>

#include <chrono>
#include <cstdlib>
#include <map>
#include <memory>
#include <mutex>
#include <set>

namespace mqb::host {

namespace {

constexpr std::chrono::milliseconds usual_limit{10'000};

// Keeps the distinct warnings of each route. Errors are in the results. Threads: any.
class warning_collector final : public core::logger {
public:
    [[nodiscard]] core::log_level lowest() const noexcept override { return core::log_level::warning; }
    void write(core::log_level level, std::string_view route, std::string_view endpoint, std::string_view text) noexcept override {
        constexpr std::size_t max_warnings = 100;
        if (level != core::log_level::warning) return;
        const std::lock_guard lock{mutex_};
        auto& warnings = by_route_[std::string{route}];
        if (warnings.size() < max_warnings) warnings.emplace(endpoint, text);
    }

    // Removes and returns the warnings of this endpoint, and those of its route that name no endpoint.
    std::vector<std::string> take(const connect_result& result) {
        const std::lock_guard lock{mutex_};
        std::vector<std::string> texts;
        std::erase_if(by_route_[result.route], [&](const auto& warning) {
            const auto& [endpoint, text] = warning;
            if (!endpoint.empty() && !endpoint.starts_with(result.path)) return false;
            texts.push_back(endpoint.empty() ? text : endpoint + ": " + text);
            return true;
        });
        return texts;
    }

private:
    std::mutex mutex_;
    std::map<std::string, std::set<std::pair<std::string, std::string>>> by_route_;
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

// The list at `pointer` in the response. Empty if no host responds.
std::set<std::string> ask_running_host(const loaded_routes& loaded, const std::string& state_dir, std::string_view request,
                                       const char* pointer) {
    const auto path = find_state_directory(state_dir, loaded.set.state_dir);
    if (!path) return {};
    const auto directory = state::state_directory::visit(*path);
    if (!directory) return {};
    const auto response = admin::ask(directory->socket_file(), request);
    if (!response || !*response) return {};
    boost::system::error_code ignored;
    const boost::json::value document = boost::json::parse(**response, ignored);
    const boost::json::value* const list = document.find_pointer(pointer, ignored);
    if (list == nullptr) return {};
    std::set<std::string> items;
    for (const boost::json::value& item : list->as_array()) items.emplace(item.as_string().c_str());
    return items;
}

// The first matching rule of `untried` (docs/extend/plugin-surface.md). Empty if there is none.
std::string reason_not_to_try(const core::endpoint_definition& input, const config::known_types& types) {
    const boost::json::value options = core::lenient::parse(input.config);
    for (const auto& rule : core::description_of(types.endpoints.find(input.type)).untried)
        if (core::has_allowed_values(options, rule.allowed)) return rule.reason;
    return {};
}

class connects {
public:
    connects(const loaded_routes& loaded, const std::string& state_dir) : types_(loaded.types) {
        if (std::ranges::any_of(loaded.routes, [](const auto& route) { return !route.listeners.empty(); }))
            host_addresses_ = ask_running_host(loaded, state_dir, R"({"do":"health"})", "/bound");
        if (std::ranges::any_of(loaded.routes, [this](const auto& route) { return !local_files_of(route.definition, types_).empty(); }))
            host_files_ = ask_running_host(loaded, state_dir, R"({"do":"open_files"})", "/files");
    }

    void add_result(connect_result result) { results_.push_back(std::move(result)); }

    void add(const config::planned_route& route, core::endpoint_definition what, core::side which) {
        const core::route_definition& of = route.definition;
        results_.push_back({of.name, what.path, what.type, ""});
        results_.back().skipped = which == core::consumer_side ? use_of_input(route, what) : use_by_host(route, what);
        if (!results_.back().skipped.empty()) return;
        result_of_plan_.push_back(results_.size() - 1);
        visit_endpoints(what, [&](core::endpoint_definition& nested) { replace_if_used_by_host(route, nested); });
        config::planned_route made;
        core::route_definition& d = made.definition;
        d = of;
        d.connect_only = true;
        d.drain = true;
        d.startup_timeout = of.startup_timeout.value_or(usual_limit);
        d.dead_letters.endpoint.reset();
        d.input = which == core::consumer_side ? std::move(what) : placeholder(core::consumer_side);
        d.output = which == core::publisher_side ? std::move(what) : placeholder(core::publisher_side);
        if (of.requires_exactly_once) keep_role(of, d, which);
        if (which == core::publisher_side) keep_partner(of, d);
        // One connection tells what there is to tell.
        d.concurrency = 1;
        plan_.push_back(std::move(made));
    }

    int run(const loaded_routes& loaded, const connect_reporter& report) {
        warning_collector log;
        raise_descriptor_limit();
        std::unique_ptr<supervisor> all;
        const auto take = [&] {
            const std::vector<route_report> reports = all->reports();
            for (std::size_t i = 0; i < reports.size(); ++i) {
                const core::route_snapshot& s = reports[i].snapshot;
                connect_result& result = results_[result_of_plan_[i]];
                result.created = s.created;
                if (s.state != core::route_state::completed) result.why = reason(s, result.path);
                if (!result.why.empty()) log.take(result);  // they repeat the failure
            }
            for (const std::size_t index : result_of_plan_) results_[index].warnings = log.take(results_[index]);
        };
        // A plugin that does not come back keeps a thread for ever; the process ends without it.
        all = std::make_unique<supervisor>(std::move(plan_), types_, log, [&] {
            take();
            report(results_);
            std::_Exit(exit_failed);
        });
        all->run();
        take();
        all.reset();
        if constexpr (has_tool("verify")) check_tables(loaded, results_);
        return report(results_);
    }

private:
    [[nodiscard]] bool is_paired(const core::endpoint_definition& endpoint) const {
        const std::string option = core::endpoint_traits(endpoint, types_.endpoints).pair_option;
        if (option.empty()) return false;
        boost::system::error_code ignored;
        const boost::json::value options = boost::json::parse(endpoint.config, ignored);
        const boost::json::value* const setting = options.find_pointer('/' + option, ignored);
        return setting != nullptr && !setting->is_null();
    }

    // The input's own trial may not have begun, or may have ended, when the output looks for it.
    void keep_partner(const core::route_definition& route, core::route_definition& trial) {
        visit_endpoints(trial.output, [&](const core::endpoint_definition& output) {
            if (!is_paired(output)) return;
            visit_endpoints(route.input, [&](const core::endpoint_definition& input) {
                if (input.type != output.type || !is_paired(input)) return;
                core::CustomEndpointFactory& endpoints = types_.endpoints;
                trial.input.type = "partner of " + input.path + " in " + route.name;
                endpoints.add(trial.input.type, holding_partner(endpoints.find("static"), endpoints.find(input.type), input.config));
            });
        });
    }

    // The placeholder must not change how an endpoint takes part in exactly once. Whether servers with different URLs can share a
    // transaction shows only when both ends are open.
    void keep_role(const core::route_definition& route, core::route_definition& trial, core::side which) const {
        const bool is_for_dead_letters = which == core::publisher_side && trial.output.path != route.output.path;
        const bool uses_stamps = core::uses_stamps(route, types_.endpoints, types_.middlewares);
        if (is_for_dead_letters || uses_stamps != core::uses_stamps(trial, types_.endpoints, types_.middlewares))
            trial.requires_exactly_once = false;
        else if (!uses_stamps && config::names_other_servers(route))
            trial.output = route.output;
    }

    // Empty if the running host does not stand in the way of this endpoint.
    [[nodiscard]] std::string use_by_host(const config::planned_route& route, const core::endpoint_definition& endpoint) const {
        const auto listener = route.listeners.find(endpoint.path);
        if (listener != route.listeners.end() && host_addresses_.contains(listener->second))
            return "the running host listens on " + listener->second;
        const auto file = local_file_of(endpoint, types_);
        return file && host_files_.contains(*file) ? "the running host uses the " + *file : std::string{};
    }

    // The parts of an input cannot be replaced, because its checkpoint may record their types.
    [[nodiscard]] std::string use_of_input(const config::planned_route& route, const core::endpoint_definition& input) const {
        std::string use = use_by_host(route, input);
        if (use.empty()) use = reason_not_to_try(input, types_);
        for (const core::nested_definition& part : input.nested)
            if (use.empty() && !part.store) use = use_of_input(route, part.endpoint);
        return use;
    }

    // The enclosing endpoint and its other parts are still tried. `static` works as an input and as an output.
    void replace_if_used_by_host(const config::planned_route& route, core::endpoint_definition& nested) {
        const std::string use = use_by_host(route, nested);
        if (use.empty()) return;
        results_.push_back({route.definition.name, nested.path, nested.type, "", {}, use});
        nested = {"static", R"({"body":""})", nested.path, {}, {}};
    }

    config::known_types types_;  // with those of keep_partner
    std::set<std::string> host_addresses_, host_files_;
    std::vector<connect_result> results_;
    std::vector<std::size_t> result_of_plan_;  // for each entry of plan_, its index in results_
    std::vector<config::planned_route> plan_;
};

// Writes an entry that expires at once.
connect_result try_state_server(state::state_server& server) {
    state::server_operation probe{state::server_verb::put, "probe", "check"};
    probe.expiry_ns = 1;
    const auto reply = server.transact({probe});
    const std::string address = server.address();
    return {"", "state", std::string{base::split_url(address).scheme}, reply ? "" : reply.error().text};
}

}  // namespace

int connect_all(const loaded_routes& loaded, const std::string& state_dir, const connect_reporter& report) {
    connects each{loaded, state_dir};
    for (const config::planned_route& r : loaded.routes) {
        if (!r.is_enabled) continue;
        const core::route_definition& d = r.definition;
        each.add(r, d.input, core::consumer_side);
        each.add(r, d.output, core::publisher_side);
        if (d.dead_letters.endpoint) each.add(r, *d.dead_letters.endpoint, core::publisher_side);
    }
    for (connect_result& result : try_coordinator(loaded, usual_limit)) each.add_result(std::move(result));
    state::set_process_server(loaded.helpers.server);
    if (loaded.helpers.server) each.add_result(try_state_server(*loaded.helpers.server));
    return each.run(loaded, report);
}

}  // namespace mqb::host
