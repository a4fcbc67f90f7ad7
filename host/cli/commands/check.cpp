#include "host/cli/commands/check_connect.hpp"
#include "host/cli/commands/check_report.hpp"
#include "host/cli/commands/commands.hpp"
#include "host/cli/env_files.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <iostream>

namespace mqb::host {

namespace {

// The service keeps its variables in a file named `environment` beside its route file.
void suggest_env_file(loaded_routes& loaded) {
    if (!env_files::of_process().paths().empty()) return;
    for (const config::finding& diagnostic : loaded.found.sorted()) {
        if (diagnostic.how != config::severity::error || diagnostic.text.find(" is not set") == std::string::npos) continue;
        const std::filesystem::path file = std::filesystem::path{diagnostic.file}.replace_filename("environment");
        std::error_code missing;
        if (!std::filesystem::is_regular_file(file, missing)) continue;
        loaded.warnings.push_back(fmt::format("the file {0} was not read; to use its variables, add --env-file {0}", file.string()));
        return;
    }
}

}  // namespace

int check(const check_options& options) {
    loaded_routes loaded = load_routes_with(options.files, options.plugins, {"", nullptr, env_files::of_process().diagnostics()});
    suggest_env_file(loaded);
    if (!options.json) print_check(loaded, !options.connect && !options.strict);
    const auto conclude = [&](const std::vector<connect_result>& connects) -> int {
        std::size_t warnings = warning_count(loaded);
        for (const connect_result& result : connects) warnings += result.warnings.size();
        const bool has_forbidden_warnings = options.strict && warnings != 0;
        const bool is_valid = is_good(loaded) && !has_forbidden_warnings;
        const auto failures = std::ranges::count_if(connects, [](const connect_result& result) { return !result.why.empty(); });
        std::size_t obstacles = 0;
        for (const connect_result& result : connects) obstacles += result.obstacles.size();
        const bool can_run = failures == 0 && obstacles == 0;
        if (options.json) {
            std::cout << check_json(loaded, connects, is_valid && can_run) << std::flush;
        } else if (is_good(loaded) && (options.connect || options.strict)) {
            print_connects(connects, scrubber{loaded.secrets});
            std::string problem;
            if (has_forbidden_warnings) problem = fmt::format("--strict allows no warnings, and found {}", warnings);
            if (obstacles != 0) problem = fmt::format("{} {} would stop a route", obstacles, obstacles == 1 ? "problem" : "problems");
            if (failures != 0) problem = fmt::format("{} of {} connections", failures, connects.size());
            print_verdict(problem);
        }
        if (!is_valid) return exit_bad_input;
        return can_run ? exit_done : exit_failed;
    };
    const bool has_failed = !is_good(loaded) || (options.strict && warning_count(loaded) != 0);
    if (has_failed || !options.connect) return conclude({});
    return connect_all(loaded, options.state_dir, conclude);
}

}  // namespace mqb::host
