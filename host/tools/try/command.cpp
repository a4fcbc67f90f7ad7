#include "host/tools/try/command.hpp"

#include "host/config/document.hpp"
#include "host/config/expression_file.hpp"
#include "host/config/route_sources.hpp"
#include "host/config/scalar.hpp"
#include "host/route_pattern.hpp"
#include "host/server/exit_code.hpp"
#include "host/server/plans/placeholders.hpp"
#include "host/server/plans/route_files.hpp"
#include "host/tools/common/file_extension.hpp"
#include "host/tools/common/terminal.hpp"
#include "host/tools/test/credential_variables.hpp"
#include "host/tools/try/case_saver.hpp"
#include "host/tools/try/field_notes.hpp"
#include "host/tools/try/report_printer.hpp"
#include "host/tools/try/sample_case.hpp"
#include "host/tools/try/sample_file.hpp"
#include "host/tools/try/template_notes.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <unistd.h>

#include <iostream>
#include <thread>

namespace mqb::host {

namespace {

std::vector<std::string> test_files_of(const std::string& name) {
    config::findings reported_later;
    std::vector<std::string> paths;
    for (const std::string& file : config::list_route_files({name}, reported_later))
        if (std::string path = file_beside(file); !path.empty()) paths.push_back(std::move(path));
    return paths;
}

// As `mqbridge test` does, so that a saved test sees the same route.
loaded_routes load_for_trial(const try_options& options) {
    config::environment variables;
    config::findings ignored;
    for (const std::string& path : test_files_of(options.file))
        if (const config::node_ptr root = config::read_document_file(path, ignored))
            for (const config::entry& variable : field_of(*root, "env_vars").entries) variables[variable.key] = variable.value->text;
    loaded_routes loaded = load_without_mocked_secrets([&] {
        return load_routes({options.file}, options.plugins, {variables, add_stand_ins});
    });
    add_credential_variables(loaded);
    return loaded;
}

const config::planned_route& route_to_try(const loaded_routes& loaded, const std::string& name) {
    const auto written = std::ranges::count(loaded.routes, std::string{}, &config::planned_route::feeder);
    std::vector<std::string> names;
    for (const config::planned_route& route : loaded.routes) {
        names.push_back(route.definition.name);
        if (name.empty() ? written > 1 || !route.feeder.empty() : !selects_route(name, names.back())) continue;
        if (!route.broken.empty()) throw std::invalid_argument(route.broken);
        return route;
    }
    throw std::invalid_argument(fmt::format("--route must be one of: {}", fmt::join(names, ", ")));
}

bool is_yaml(const std::string& path) { return lower_case_extension(path) == ".yaml" || lower_case_extension(path) == ".yml"; }

bool is_rereadable(const std::string& path) {
    std::error_code missing;
    return path != "-" && !std::filesystem::is_other(path, missing);
}

// The trial has numbered the messages without these.
void insert_malformed(const sample_content& sample, const core::endpoint_definition& input, const scrubber& secrets, try_report& report) {
    for (const auto& [number, error] : sample.malformed) {
        for (message_history& history : report.messages)
            if (history.number.front() >= number) ++history.number.front();
        const step_record refusal{input.path, {}, input.type, step_result::failed, secrets.clean(error)};
        report.messages.push_back({{number}, {refusal}, "dead_lettered"});
    }
    std::ranges::sort(report.messages, {}, &message_history::number);
}

class try_session {
public:
    explicit try_session(const try_options& options) : options_(options), memory_(prepare_trials(options.plugins)) {}

    int run() {
        const loaded_routes loaded = load_for_trial(options_);
        if (!tell_findings(loaded)) {
            if (is_yaml(options_.sample) && !is_yaml(options_.file))
                std::cerr << "mqbridge try: the route file comes first: mqbridge try FILE SAMPLE\n";
            return exit_bad_input;
        }
        const scrubber secrets{loaded.secrets};
        try {
            return show(loaded, secrets);
        } catch (const std::invalid_argument& error) { std::cerr << "mqbridge try: " << harmless(secrets.clean(error.what())) << '\n'; }
        return exit_bad_input;
    }

    // Until a signal ends the process, or the output is closed.
    int watch() {
        while (std::cout) {
            const watched_files tried = examine();
            if (!options_.json && wants_colour(STDOUT_FILENO)) std::cout << "\x1b[H\x1b[2J" << std::flush;
            (void)run();
            std::cerr << "Waiting for a change; Ctrl-C stops.\n";
            wait_for_change(tried);
        }
        return exit_failed;
    }

private:
    struct watched_files {
        route_files routes;
        std::string other_stamps;
        bool operator==(const watched_files& other) const {
            return routes.has_same_contents(other.routes) && other_stamps == other.other_stamps;
        }
    };

    [[nodiscard]] watched_files examine() const {
        watched_files files{route_files::examine({options_.file}, options_.plugins.dirs), config::file_stamp(options_.sample)};
        for (const std::string& path : reply_files(options_)) files.other_stamps += config::file_stamp(path);
        for (const std::string& path : test_files_of(options_.file)) files.other_stamps += config::file_stamp(path);
        return files;
    }

    // An editor saves in several operations, so the files must look the same twice.
    void wait_for_change(const watched_files& tried) const {
        for (watched_files previous = tried;;) {
            std::this_thread::sleep_for(std::chrono::milliseconds{150});
            watched_files current = examine();
            if (current != tried && current == previous && !current.routes.is_being_written()) return;
            previous = std::move(current);
        }
    }

    int show(const loaded_routes& loaded, const scrubber& secrets) {
        const config::planned_route& route = route_to_try(loaded, options_.route);
        const bool is_unread = sample_.messages.empty() && sample_.malformed.empty();
        if (is_unread || is_rereadable(options_.sample)) sample_ = read_sample(options_, route);
        std::vector<std::string> warnings = sample_.warnings;
        test_case test = sample_case(sample_.messages, options_, route, loaded.types, warnings);
        test.templates = std::make_shared<const output_templates>(find_output_templates(route.definition, loaded.types, options_.plugins));
        try_report report = trial_report(test, loaded.types, secrets);
        insert_malformed(sample_, route.definition.input, secrets, report);
        for (const std::string& warning : warnings) report.warnings.push_back(secrets.clean(warning));
        std::cout << (options_.json ? try_report_json(report) : try_report_text(report, options_.full)) << std::flush;
        if (!report.error.empty() || !std::cout) return exit_failed;
        if (options_.test_name) save(std::move(test), loaded);
        return exit_done;
    }

    [[nodiscard]] try_report trial_report(const test_case& test, const config::known_types& types, const scrubber& secrets) const {
        const core::route_definition& route = test.route->definition;
        if (test.input.empty()) return {route.name, {}, {}, {}};
        const auto recorder = std::make_shared<step_recorder>(test, secrets);
        try_report report = recorder->finish(run_trial(test, types, memory_, recorder));
        add_field_notes(route.input, secrets, report);
        add_field_notes(route.output, secrets, report);
        add_template_notes(*test.templates, secrets, report);
        return report;
    }

    void save(test_case test, const loaded_routes& loaded) const {
        if (test.input.empty()) throw std::invalid_argument("--save needs a message that the input accepts");
        if (std::error_code missing; !std::filesystem::is_regular_file(options_.file, missing))
            throw std::invalid_argument("--save needs one route file, next to which it writes the test");
        std::string path = file_beside(options_.file);
        if (path.empty()) path = std::filesystem::path{options_.file}.replace_extension(".test.yaml").string();
        test.name = *options_.test_name;
        save_case(std::move(test), path, loaded, memory_);
        std::cerr << harmless(fmt::format("Saved the test in {}; `mqbridge test {}` runs it.", path, options_.file)) << '\n';
    }

    const try_options& options_;
    const std::shared_ptr<core::store_factory> memory_;
    sample_content sample_;
};

}  // namespace

int try_route(const try_options& options) {
    try_session session{options};
    return options.watch ? session.watch() : session.run();
}

}  // namespace mqb::host
