#include "host/cli/check_connect.hpp"
#include "host/cli/commands.hpp"
#include "host/server/exit_code.hpp"
#include "host/server/plans/env_files.hpp"
#include "host/server/plans/placeholders.hpp"
#include "host/server/plans/separate_files.hpp"
#include "host/server/plans/state_option.hpp"
#include "host/server/state/position_guard.hpp"
#include "host/tools/common/check_report.hpp"
#include "host/tools/common/terminal.hpp"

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
        if (diagnostic.code != config::finding_code::unset_variable) continue;
        const std::filesystem::path file = std::filesystem::path{diagnostic.file}.replace_filename("environment");
        std::error_code missing;
        if (!std::filesystem::is_regular_file(file, missing)) continue;
        loaded.warnings.push_back(fmt::format("the file {0} was not read; to use its variables, add --env-file {0}", file.string()));
        return;
    }
}

// Loads the versions that a start would choose, and sets `refused` if they are valid.
loaded_routes load_for_check(const check_options& options, std::vector<refused_file>& refused) {
    load_options request{"", nullptr, env_files::of_process().diagnostics()};
    request.state_dir = options.state_dir;
    const auto load_once = [&] { return load_routes_with(options.files, options.plugins, request); };
    const auto load = [&] { return options.lacks_secrets ? load_without_secrets(load_once) : load_once(); };
    if (!options.has_separate_files) return load();
    separate_files separate{options.files, options.state_dir};
    if (!separate.has_directories())
        request.earlier.error({}, "", "--separate-files applies to the files in a directory, but no argument is a directory");
    loaded_routes loaded = separate.select([&] {
        request.texts = separate.texts();
        return load();
    });
    if (!loaded.found.has_errors()) refused = separate.refused();
    return loaded;
}

void print_refused_files(const std::vector<refused_file>& refused) {
    for (const refused_file& file : refused)
        for (const std::string& line : file.lines()) std::cerr << line << '\n';
}

void add_refused_files(const std::vector<refused_file>& refused, config::findings& found) {
    for (const refused_file& file : refused) {
        found.in_file(file.name);
        for (const std::string& line : file.lines()) found.error({}, "", line);
    }
}

}  // namespace

int check(const check_options& options) {
    std::vector<refused_file> refused;
    loaded_routes loaded = load_for_check(options, refused);
    suggest_env_file(loaded);
    // A trial connection can create a group or a subscription under another default name.
    if (options.connect && !loaded.found.has_errors())
        if (const auto state_dir = find_state_directory(options.state_dir, loaded.set.state_dir))
            refuse_routes_of_earlier_releases(loaded, *state_dir);
    const bool ends_with_verdict = options.connect || options.strict || !refused.empty();
    if (!options.json) {
        print_refused_files(refused);
        print_check(loaded, !ends_with_verdict);
    }
    const auto conclude = [&](const std::vector<connect_result>& connects) -> int {
        std::size_t warnings = warning_count(loaded);
        for (const connect_result& result : connects) warnings += result.warnings.size();
        const bool has_forbidden_warnings = options.strict && warnings != 0;
        const bool is_valid = is_good(loaded) && !has_forbidden_warnings && refused.empty();
        const auto failures = std::ranges::count_if(connects, [](const connect_result& result) { return !result.why.empty(); });
        std::size_t obstacles = 0;
        for (const connect_result& result : connects) obstacles += result.obstacles.size();
        const bool can_run = failures == 0 && obstacles == 0;
        if (options.json) {
            add_refused_files(refused, loaded.found);
            std::cout << check_json(loaded, connects, is_valid && can_run) << std::flush;
        } else if (is_good(loaded) && ends_with_verdict) {
            print_connects(connects, scrubber{loaded.secrets});
            std::string problem;
            if (has_forbidden_warnings) problem = fmt::format("--strict allows no warnings, and found {}", warnings);
            if (obstacles != 0) problem = fmt::format("{} {} would stop a route", obstacles, obstacles == 1 ? "problem" : "problems");
            if (failures != 0) problem = fmt::format("{} of {} connections", failures, connects.size());
            if (!refused.empty()) problem = fmt::format("{} {} refused", refused.size(), refused.size() == 1 ? "file is" : "files are");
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
