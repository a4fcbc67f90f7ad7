#include "host/tools/state/checkpoint.hpp"

#include "host/config/near_match.hpp"
#include "host/route_pattern.hpp"
#include "host/runtime/scrubber.hpp"
#include "host/server/exit_code.hpp"
#include "host/server/plans/loaded_routes.hpp"
#include "host/server/plans/local_files.hpp"
#include "host/server/plans/state_option.hpp"
#include "host/tools/common/terminal.hpp"
#include "host/tools/state/borrowed_files.hpp"
#include "host/tools/state/endpoint_checkpoints.hpp"
#include "host/tools/state/route_access.hpp"

#include <fmt/format.h>
#include <boost/json/serialize.hpp>

#include <algorithm>
#include <iostream>

namespace mqb::host {

namespace {

class checkpoint_command {
public:
    checkpoint_command(const checkpoint_options& options, const loaded_routes& loaded)
        : options_(options), loaded_(loaded), scrubber_(loaded.secrets) {}

    int run() {
        try {
            const std::vector<const config::planned_route*> routes = selected_routes();
            const auto state_path = find_state_directory(options_.state_dir, loaded_.set.state_dir);
            if (!state_path) throw checkpoint_error(state_path.error().text, exit_bad_input);
            route_access access{*state_path};
            for (const config::planned_route* route : routes) run_on(*route, access);
        } catch (const checkpoint_error& error) { report_error("", error); }
        if (options_.json) std::cout << boost::json::serialize(boost::json::object{{"checkpoints", printed_}}) << '\n';
        return exit_code_;
    }

private:
    struct input_checkpoints {
        const core::endpoint_definition* input;
        checkpoint_reports reports;
    };

    [[nodiscard]] bool is_change() const { return options_.request.action != "show"; }

    [[nodiscard]] std::vector<const config::planned_route*> selected_routes() const {
        std::vector<const config::planned_route*> selected;
        std::vector<std::string> names;
        for (const config::planned_route& route : loaded_.routes) {
            names.push_back(route.definition.name);
            if (options_.routes.empty() || any_selects_route(options_.routes, names.back())) selected.push_back(&route);
        }
        for (const std::string& name : options_.routes)
            if (host::selected_routes(name, names).empty())
                throw checkpoint_error(fmt::format("there is no route \"{}\"{}", name, config::did_you_mean(name, names)), exit_bad_input);
        if (options_.request.action == "set" && selected.size() > 1)
            throw checkpoint_error(fmt::format("the pattern matches {} routes, but a position belongs to one", selected.size()),
                                   exit_bad_input);
        return selected;
    }

    void run_on(const config::planned_route& plan, route_access& access) {
        const std::string& name = plan.definition.name;
        try {
            if (!plan.broken.empty()) throw checkpoint_error(plan.broken);
            if (is_change()) access.require_stopped(plan, loaded_.helpers.leases);
            borrowed_.reset();
            if (loaded_.helpers.server && plan.shared_files != config::file_sharing::none) {
                const std::filesystem::path local = access.instance_directory(name, "input");
                borrowed_.emplace(*loaded_.helpers.server, name, local.parent_path());
            }
            const auto directory_of = [&](std::string_view, std::string_view path) {
                const bool is_borrowed = borrowed_ && borrowed_->is_from_server();
                return is_borrowed ? borrowed_->instance_directory(path) : access.instance_directory(name, path);
            };
            idle_route route{name, directory_of};
            std::vector<input_checkpoints> inputs;
            collect(route, plan.definition.input, inputs);
            visit_endpoints(plan.definition.output, [&](const core::endpoint_definition& output) {
                if (output.type != "reader") return;
                for (const core::nested_definition& source : output.nested) collect(route, source.endpoint, inputs);
            });
            check_selection(name, inputs);
            for (const input_checkpoints& before : inputs) {
                const checkpoint_reports after = is_change() ? perform(route, *before.input, options_.request) : before.reports;
                if (is_change() && borrowed_) borrowed_->save();
                for (const checkpoint_report& previous : before.reports) print(name, *before.input, previous, after);
            }
        } catch (const checkpoint_error& error) { report_error(name + ": ", error); }
    }

    checkpoint_reports perform(idle_route& route, const core::endpoint_definition& input, const checkpoint_request& request) const {
        checkpoint_reports reports = perform_checkpoint_request(route, loaded_.types.endpoints, input, request);
        if (!request.name.empty()) std::erase_if(reports, [&](const checkpoint_report& report) { return report.name != request.name; });
        std::ranges::sort(reports, {}, &checkpoint_report::name);
        return reports;
    }

    void collect(idle_route& route, const core::endpoint_definition& input, std::vector<input_checkpoints>& inputs) const {
        if (options_.endpoint.empty() || options_.endpoint == input.path) {
            checkpoint_reports reports = perform(route, input, {.name = options_.request.name});
            if (!reports.empty()) inputs.push_back({&input, std::move(reports)});
        }
        for (const core::nested_definition& nested : input.nested)
            if (!nested.store) collect(route, nested.endpoint, inputs);
    }

    void check_selection(const std::string& route, const std::vector<input_checkpoints>& inputs) const {
        if (inputs.size() > 1 && options_.request.action == "set")
            throw checkpoint_error("several endpoints have a checkpoint; select one, such as --endpoint " + inputs.back().input->path,
                                   exit_bad_input);
        if (!inputs.empty()) return;
        const bool is_filtered = !options_.endpoint.empty() || !options_.request.name.empty();
        const char* const reason = is_filtered ? "no checkpoint matches; `mqbridge checkpoint show` lists the endpoints and names"
                                               : "mqbridge keeps no position for this input";
        if (is_change()) throw checkpoint_error(reason, exit_bad_input);
        if (!options_.json) std::cout << harmless(route) << ": " << reason << '\n';
    }

    // `after` is sorted by name. A checkpoint that it lacks has been removed.
    void print(const std::string& route, const core::endpoint_definition& input, const checkpoint_report& previous,
               const checkpoint_reports& after) {
        checkpoint_report report{previous.name, previous.location, {}, {}, {}};
        const auto found = std::ranges::lower_bound(after, previous.name, {}, &checkpoint_report::name);
        if (found != after.end() && found->name == previous.name) report = *found;
        if (report.problem) exit_code_ = exit_failed;

        boost::json::object fields{{"route", route}, {"endpoint", input.path}, {"type", input.type}};
        if (!options_.json) std::cout << harmless(fmt::format("{}: {} ({})", route, input.path, input.type)) << '\n';
        const auto add = [&](const char* key, const std::optional<std::string>& value, bool is_always_printed) {
            const std::string given = value.value_or("none");
            const std::string text = scrubber_.clean(borrowed_ ? borrowed_->with_server_place(given) : given);
            fields[key] = value ? boost::json::value(text) : boost::json::value();
            if (!options_.json && (value || is_always_printed)) std::cout << fmt::format("  {:<10}{}\n", key, harmless(text));
        };
        add("name", report.name, true);
        add("location", report.location, true);
        add("source", report.source, false);
        add("position", report.position, !report.problem);
        if (is_change()) add("previous", previous.position, true);
        add("problem", report.problem, false);
        printed_.emplace_back(std::move(fields));
    }

    void report_error(const std::string& prefix, const checkpoint_error& error) {
        std::cerr << "mqbridge checkpoint: " << harmless(scrubber_.clean(prefix + error.what())) << '\n';
        exit_code_ = error.exit_code;
    }

    const checkpoint_options& options_;
    const loaded_routes& loaded_;
    const scrubber scrubber_;
    std::optional<borrowed_files> borrowed_;  // of the current route
    boost::json::array printed_;
    int exit_code_ = exit_done;
};

}  // namespace

int run_checkpoint_command(const checkpoint_options& options) {
    const char* mistake = nullptr;
    if (options.files.empty()) mistake = "name the route file too, because it says where the checkpoints are";
    if (options.request.action == "set" && options.request.position.empty()) mistake = "--to is empty; use reset to remove a position";
    if (mistake != nullptr) {
        std::cerr << "mqbridge checkpoint: " << mistake << '\n';
        return exit_bad_input;
    }
    const loaded_routes loaded = load_routes_with(options.files, options.plugins, {.state_dir = options.state_dir});
    if (loaded.found.has_errors() && !tell_findings(loaded)) return exit_bad_input;
    state::set_process_server(loaded.helpers.server);
    return checkpoint_command(options, loaded).run();
}

}  // namespace mqb::host
