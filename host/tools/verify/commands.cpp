#include "host/tools/verify/commands.hpp"

#include "core/text/lenient_json.hpp"
#include "host/config/scalar.hpp"
#include "host/server/exit_code.hpp"
#include "host/server/logs/line_logger.hpp"
#include "host/server/plans/env_files.hpp"
#include "host/server/plans/state_option.hpp"
#include "host/tools/common/terminal.hpp"
#include "host/tools/verify/side_instance.hpp"
#include "host/tools/verify/verification.hpp"

#include <unistd.h>
#include <algorithm>
#include <csignal>
#include <iostream>

namespace mqb::host {

namespace {

// Passes on the warnings of endpoints and steps. The command reports the state and the failure of a route itself.
class endpoint_warnings final : public core::logger {
public:
    explicit endpoint_warnings(core::logger* target) : target_(target) {}
    [[nodiscard]] core::log_level lowest() const noexcept override { return core::log_level::warning; }
    void write(core::log_level level, std::string_view route, std::string_view endpoint, std::string_view text) noexcept override {
        if (target_ != nullptr && !endpoint.empty()) target_->write(level, route, endpoint, text);
    }
    [[nodiscard]] std::string without_secrets(std::string_view text) const override {
        return target_ != nullptr ? target_->without_secrets(text) : std::string{text};
    }

private:
    core::logger* target_;  // null: they are dropped
};

state::state_directory directory_of_mirrors(const verify_options& options, const loaded_routes& loaded) {
    const auto path = find_state_directory(options.state_dir, loaded.set.state_dir);
    if (!path) throw verify_error{path.error().text};
    auto directory = state::state_directory::visit(*path);
    if (!directory) throw verify_error{directory.error().text + "; run the route first, or name its directory with --state-dir"};
    return std::move(*directory);
}

int verify_selected(const verify_options& options, const loaded_routes& loaded, const scrubber& clean) {
    const std::vector<mirror_routes> mirrors = select_mirrors(loaded, options.routes);
    const state::state_directory directory = directory_of_mirrors(options, loaded);
    line_logger lines{STDERR_FILENO, core::log_level::warning};
    lines.set_scrubber(clean);
    endpoint_warnings log{&lines};
    const verify_context context{loaded, directory, clean, log};
    int code = exit_done;
    std::string listing;
    for (const mirror_routes& mirror : mirrors) {
        const verified_mirror result = verify_mirror(mirror, options, context);
        if (options.json)
            listing += (listing.empty() ? "" : ",") + verification_json(result, clean);
        else
            std::cout << verification_text(result, clean) << std::flush;
        if (!result.error.empty()) std::cerr << "mqbridge verify: " << harmless(result.route + ": " + clean.clean(result.error)) << '\n';
        code = std::max(code, result.exit_code());
    }
    if (options.json) std::cout << "{\"routes\":[" << listing << "]}\n";
    return std::cout.flush() ? code : exit_failed;
}

// A capture without a mirror is checked alone. So is one without markers, because a load route may take only some of its tables.
std::vector<mirror_routes> mirrors_to_check(const config::planned_route& capture, const loaded_routes& loaded) try {
    const boost::json::value options = core::lenient::parse(capture.definition.input.config);
    if (!capture.has_mirror_output && core::lenient::member(options, "repair") != true) return {mirror_routes{&capture, &capture}};
    return select_mirrors(loaded, {capture.definition.name});
} catch (const verify_error&) { return {mirror_routes{&capture, &capture}}; }

void check_catalogs(const mirror_routes& mirror, const config::known_types& types, connect_result& result) try {
    core::route_definition route = catalog_route(mirror, types);
    route.startup_timeout = std::chrono::minutes{5};
    endpoint_warnings reported_already{nullptr};
    side_instance instance{std::move(route), core::table_task::check, types, reported_already};
    while (!instance.has_ended()) {}
    const boost::json::value report = instance.report();
    for (const boost::json::value& finding : core::lenient::items(report, "findings")) {
        const std::string severity = core::lenient::text(finding, "severity");
        std::vector<std::string>* texts = &result.notes;
        if (severity == "warning") texts = &result.warnings;
        if (severity == "error") texts = &result.obstacles;
        std::string text = harmless(core::lenient::text(finding, "text"));
        if (std::ranges::count(*texts, text) == 0) texts->push_back(std::move(text));
    }
} catch (const verify_error& error) { result.notes.push_back(std::string{"the tables were not checked: "} + error.what()); }

}  // namespace

int verify_mirrors(const verify_options& options) {
    (void)std::signal(SIGPIPE, SIG_IGN);
    const loaded_routes loaded = load_routes_with(options.files, options.plugins,
                                                  {.earlier = env_files::of_process().diagnostics(), .state_dir = options.state_dir});
    if (!tell_findings(loaded)) return exit_bad_input;
    const scrubber clean{loaded.secrets};
    state::set_process_server(loaded.helpers.server);
    std::string problem;
    try {
        return verify_selected(options, loaded, clean);
    } catch (const verify_error& error) { problem = clean.clean(error.what()); } catch (const verify_interrupted&) {
        problem = "interrupted; a repair that has begun continues when the route runs";
    }
    std::cerr << "mqbridge verify: " << harmless(problem) << '\n';
    if (options.json) std::cout << R"({"routes":[],"error":)" << config::json_string(problem) << "}\n";
    return exit_failed;
}

void check_tables(const loaded_routes& loaded, std::vector<connect_result>& results) {
    const auto has_connected = [&](const std::string& route) {
        return std::ranges::all_of(
            results, [&](const connect_result& one) { return one.route != route || (one.why.empty() && one.skipped.empty()); });
    };
    for (const config::planned_route& route : loaded.routes) {
        if (!is_capture_route(route) || !has_connected(route.definition.name)) continue;
        connect_result& of_input = *std::ranges::find(results, route.definition.name, &connect_result::route);
        for (const mirror_routes& mirror : mirrors_to_check(route, loaded))
            if (has_connected(mirror.load_name())) check_catalogs(mirror, loaded.types, of_input);
    }
}

}  // namespace mqb::host
